package io.surestate.command.output;

import io.surestate.api.Names;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Renders rows as aligned columns. A row is one line, whatever its cells hold. Not thread-safe. */
public final class Table {
    private static final int GAP = 2;

    private final List<String[]> rows = new ArrayList<>();
    private int[] widths = {};

    /**
     * Creates a table without rows.
     *
     * @param heading has one cell a column, or none for a table without a heading line
     */
    public Table(String... heading) {
        if (heading.length > 0) {
            add(heading.clone());
        }
    }

    /** Adds a row; an empty cell is shown as {@code -}. */
    public Table row(Object... cells) {
        add(texts(cells));
        return this;
    }

    /** Adds a row unless its value is empty. */
    public Table pair(String name, Object value) {
        return value.toString().isEmpty() ? this : row(name, value);
    }

    public int size() {
        return rows.size();
    }

    /** Formats an additional row with the existing column widths; an oversized cell shifts the rest right. */
    public String line(Object... cells) {
        return aligned(texts(cells));
    }

    /** Renders the rows and removes them. Later rows get columns that are at least as wide. */
    public String drain() {
        String text = toString();
        rows.clear();
        return text;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        rows.forEach(row -> text.append(aligned(row)).append('\n'));
        return text.toString();
    }

    private static String[] texts(Object[] cells) {
        String[] texts = new String[cells.length];
        Arrays.setAll(texts, i -> cells[i].toString().isEmpty() ? "-" : Names.printable(cells[i].toString()));
        return texts;
    }

    private void add(String[] cells) {
        if (widths.length < cells.length) {
            widths = Arrays.copyOf(widths, cells.length);
        }
        for (int column = 0; column < cells.length; column++) {
            widths[column] = Math.max(widths[column], cells[column].length());
        }
        rows.add(cells);
    }

    private String aligned(String[] cells) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.length; i++) {
            line.append(cells[i]).append(" ".repeat(Math.max(0, widths[i] - cells[i].length()) + GAP));
        }
        return line.toString().stripTrailing();
    }
}
