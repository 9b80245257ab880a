package io.surestate.slurm.format;

import io.surestate.command.input.Values;
import io.surestate.command.output.Verbatim;
import io.surestate.slurm.options.SacctOption;
import io.surestate.slurm.options.SharedOption;
import io.surestate.slurm.options.SlurmOptions;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints the output of sacct, sacctmgr, sshare and sstat: fixed widths under a rule, or fields between delimiters. Immutable. */
public final class AccountingTable<T> {
    private final List<Field<T>> fields;
    private final SlurmOptions options;

    private record Field<T>(Columns.Column<T> column, int width) {}

    /**
     * Creates a table of the fields that the format names.
     *
     * @param format is a list such as {@code JobID,State%20}
     */
    public AccountingTable(Columns<T> columns, String format, SlurmOptions options) {
        this.fields =
                Values.list(format).stream().map(item -> field(item, columns)).toList();
        this.options = options;
    }

    private static <T> Field<T> field(String item, Columns<T> columns) {
        String[] parts = item.split("%(?=-?[0-9]{1,4}$)", 2);
        Columns.Column<T> column = columns.get(parts[0]);
        return new Field<>(column, parts.length == 2 ? Integer.parseInt(parts[1]) : column.width());
    }

    public void print(List<T> rows, PrintStream out) {
        if (!options.has(SharedOption.NOHEADER)) {
            Verbatim.print(out, line(field -> field.column().name()) + "\n");
            if (!isParsable()) {
                out.println(line(field -> "-".repeat(Math.abs(field.width()))));
            }
        }
        printRows(rows, out);
    }

    /** Prints further rows, without the heading. */
    public void printRows(List<T> rows, PrintStream out) {
        rows.forEach(row -> Verbatim.print(out, line(field -> field.column().text(row)) + "\n"));
    }

    private boolean isParsable() {
        return options.has(SharedOption.PARSABLE) || options.has(SharedOption.PARSABLE2);
    }

    private String line(Function<Field<T>, String> text) {
        String delimiter =
                isParsable() ? options.get(SacctOption.DELIMITER.ifDeclared()).orElse("|") : " ";
        return fields.stream()
                .map(field -> RowFormat.fit(
                        new StringBuilder(), text.apply(field), isParsable() ? 0 : field.width(), "+", field.column()))
                .collect(Collectors.joining(delimiter, "", options.has(SharedOption.PARSABLE2) ? "" : delimiter));
    }
}
