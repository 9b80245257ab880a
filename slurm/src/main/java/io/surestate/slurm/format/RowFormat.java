package io.surestate.slurm.format;

import io.surestate.command.output.Verbatim;
import io.surestate.slurm.options.SharedOption;
import io.surestate.slurm.options.SlurmOptions;
import java.io.PrintStream;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Formats rows by the {@code --format} or {@code --Format} of squeue and sinfo. Immutable. */
public final class RowFormat<T> {
    private static final Pattern BY_LETTER = Pattern.compile("%(\\.?)-?([0-9]{0,4})(.?)([^%]*)");
    private static final Pattern BY_NAME = Pattern.compile("([^,:]+)(?::(\\.?)([0-9]{0,4})([^,]*))?");
    private static final Set<String> NEVER_TRUNCATED = Set.of("JOBID", "STEPID", "ARRAY_JOB_ID");

    private static final int LINE_CHARS = 128;

    private final String prefix;
    private final List<Field<T>> fields;

    /**
     * Describes one field of the format.
     *
     * @param width is negative for a left-aligned field, and 0 for one that is as long as its value
     */
    private record Field<T>(Columns.Column<T> column, int width, String suffix) {}

    public RowFormat(Columns<T> columns, SlurmOptions options, String defaultFormat) {
        String format = options.get(SharedOption.FORMAT).orElse(defaultFormat);
        prefix = options.has(SharedOption.FORMAT_BY_NAME) ? "" : format.split("%", -1)[0];
        if (options.get(SharedOption.FORMAT_BY_NAME)
                .orElse(format)
                .matches(options.has(SharedOption.FORMAT_BY_NAME) ? "(?i)all" : "%all")) {
            fields = all(columns);
        } else {
            fields = options.get(SharedOption.FORMAT_BY_NAME)
                    .map(names -> byName(columns, names))
                    .orElseGet(() -> byLetter(columns, format));
        }
    }

    private static <T> List<Field<T>> all(Columns<T> columns) {
        List<Columns.Column<T>> all = columns.withLetters();
        return IntStream.range(0, all.size())
                .mapToObj(at -> new Field<>(all.get(at), 0, at + 1 < all.size() ? "|" : ""))
                .toList();
    }

    private static <T> List<Field<T>> byName(Columns<T> columns, String names) {
        return BY_NAME.matcher(names)
                .results()
                .map(field -> field.group(2) == null
                        ? new Field<>(columns.get(field.group(1)), -20, "")
                        : new Field<>(
                                columns.get(field.group(1)), width(field.group(2), field.group(3)), field.group(4)))
                .toList();
    }

    private static <T> List<Field<T>> byLetter(Columns<T> columns, String format) {
        return BY_LETTER
                .matcher(format)
                .results()
                .map(field ->
                        new Field<>(columns.get(field.group(3)), width(field.group(1), field.group(2)), field.group(4)))
                .toList();
    }

    private static int width(String dot, String digits) {
        return Integer.parseInt("0" + digits) * (dot.isEmpty() ? -1 : 1);
    }

    public List<Columns.Column<T>> columns() {
        return fields.stream().map(Field::column).toList();
    }

    public void print(List<T> rows, boolean header, PrintStream out) {
        if (header) {
            Verbatim.print(out, join(Columns.Column::heading) + "\n");
        }
        rows.forEach(row -> Verbatim.print(out, line(row) + "\n"));
    }

    /** Returns the line of one row, without its end. */
    public String line(T row) {
        return join(column -> column.text(row));
    }

    private String join(Function<Columns.Column<T>, String> text) {
        StringBuilder line = new StringBuilder(LINE_CHARS).append(prefix);
        for (Field<T> field : fields) {
            fit(line, text.apply(field.column()), field.width(), "", field.column())
                    .append(field.suffix());
        }
        return line.toString();
    }

    /** Appends a text, padded or truncated. Job ids stay whole: they can be longer than Slurm's, and a part would name another job. */
    static StringBuilder fit(
            StringBuilder line, String text, int width, String truncationMark, Columns.Column<?> column) {
        int missing = Math.abs(width) - text.codePointCount(0, text.length());
        if (missing >= 0) {
            return width < 0
                    ? line.append(text).repeat(' ', missing)
                    : line.repeat(' ', missing).append(text);
        }
        return width == 0 || NEVER_TRUNCATED.contains(column.heading())
                ? line.append(text)
                : line.append(text, 0, text.offsetByCodePoints(0, Math.abs(width) - truncationMark.length()))
                        .append(truncationMark);
    }
}
