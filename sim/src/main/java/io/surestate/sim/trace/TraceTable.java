package io.surestate.sim.trace;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** CSV rows, one a line, under a heading that decides the separator. A title and empty rows are skipped. Not thread-safe. */
public final class TraceTable implements AutoCloseable {
    /** This skips no line. */
    public static final Consumer<TraceException> STRICT = fault -> {
        throw fault;
    };

    private static final ObjectReader CELLS =
            CsvMapper.builder().enable(CsvParser.Feature.WRAP_AS_ARRAY).build().readerFor(String[].class);

    private static final String SEPARATORS = ",;\t|";
    private static final int TITLE_LINES_MAX = 10;

    private final TraceLines lines;
    private final char separator;
    private final List<String> columns;

    private TraceTable(TraceLines lines, List<String> columns, char separator) {
        this.separator = separator;
        this.lines = lines;
        this.columns = columns;
    }

    /**
     * Opens a file and reads its heading.
     *
     * @param required columns, whose alternative names follow after {@code |}; others may be there too
     * @throws IOException the file cannot be read
     * @throws TraceException a column is missing
     */
    public static TraceTable open(Path file, TraceBounds bounds, String... required) throws IOException {
        TraceLines lines = TraceLines.open(file, bounds);
        try {
            return belowHeading(file, lines, List.of(required));
        } catch (IOException | RuntimeException unusable) {
            lines.close();
            throw unusable;
        }
    }

    private static TraceTable belowHeading(Path file, TraceLines lines, List<String> required) throws IOException {
        TraceException refusal = new TraceException(file + ":1: header: empty (expected: a line of column names)");
        int fewestMissing = Integer.MAX_VALUE;
        for (int skipped = 0; skipped <= TITLE_LINES_MAX; skipped++) {
            Optional<String> line = lines.next();
            if (line.isEmpty()) {
                break;
            }
            char separator = (char) line.get()
                    .chars()
                    .filter(letter -> SEPARATORS.indexOf(letter) >= 0)
                    .findFirst()
                    .orElse(',');
            List<String> columns = Arrays.stream(cells(lines, line.get(), separator))
                    .map(name -> name.strip().toLowerCase(Locale.ROOT).replace(' ', '_'))
                    .toList();
            List<String> missing = required.stream()
                    .map(column -> List.of(column.split("[|]", -1)))
                    .filter(names -> Collections.disjoint(names, columns))
                    .map(names -> names.get(0))
                    .toList();
            if (missing.isEmpty()) {
                return new TraceTable(lines, columns, separator);
            }
            if (missing.size() < fewestMissing) {
                fewestMissing = missing.size();
                refusal = lines.wrong(missing.get(0), line.get(), "a column of this name");
            }
        }
        throw refusal;
    }

    /**
     * The next row; empty at the end.
     *
     * @throws TraceException the line is no row of this table
     */
    public Optional<TraceRow> next() throws IOException {
        return next(STRICT);
    }

    /** Returns the next row, after it has passed on the fault of each line before that is no row of this table. */
    public Optional<TraceRow> next(Consumer<TraceException> skipped) throws IOException {
        for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
            if (!line.get().replace(separator, ' ').isBlank()) {
                String[] cells;
                try {
                    cells = allCells(line.get());
                } catch (TraceException noRow) {
                    skipped.accept(noRow);
                    continue;
                }
                return Optional.of(lines.row(columns, cells));
            }
        }
        return Optional.empty();
    }

    public boolean has(String column) {
        return columns.contains(column);
    }

    /**
     * Refuses further named columns, for a table in which a misspelt optional one would go unnoticed. Call it before the first row.
     *
     * @throws TraceException it has another column
     */
    public void allowOnly(List<String> known) {
        for (String column : columns) {
            if (!column.isEmpty() && !known.contains(column)) {
                throw lines.wrong("column", column, "one of " + String.join(", ", known));
            }
        }
    }

    private String[] allCells(String line) {
        String[] cells = cells(lines, line, separator);
        if (cells.length != columns.size()) {
            throw lines.wrong("line", line, columns.size() + " values, as the header has");
        }
        return cells;
    }

    private static String[] cells(TraceLines lines, String line, char separator) {
        if (line.indexOf('"') < 0) {
            return line.split("\\" + separator, -1);
        }
        try (MappingIterator<String[]> rows = CELLS.with(CsvSchema.emptySchema().withColumnSeparator(separator))
                .readValues(line)) {
            return rows.nextValue();
        } catch (IOException broken) {
            throw lines.wrong("line", line, "comma-separated values, quotes closed in their line");
        }
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
