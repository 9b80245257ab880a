package io.surestate.slurm.format;

import com.google.common.base.CharMatcher;
import io.surestate.api.Names;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds the fields that a command can print of each row, by letter and by name. Not thread-safe. */
public final class Columns<T> {
    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');
    private static final CharMatcher NO_DIGIT = DIGIT.negate();
    private static final int SORTED_DIGITS = 20;
    private final Map<String, Column<T>> byKey = new TreeMap<>();
    private final Map<String, List<Map.Entry<String, Column<T>>>> byLine = new HashMap<>();

    /**
     * Describes one field.
     *
     * @param width is the width in sacct's table, and is negative for a left-aligned field
     */
    public record Column<T>(String name, String heading, int width, Function<T, Object> value) {
        /** Values are escaped here, because a caller's format may have control characters of its own, such as colours. */
        public String text(T row) {
            return Names.printable(String.valueOf(value.apply(row)));
        }

        /** Returns the value for JSON, which escapes control characters itself, and has an empty text for none. */
        public String raw(T row) {
            String text = String.valueOf(value.apply(row));
            return text.equals("(null)") ? "" : text;
        }
    }

    /** Holds a value that is printed as its text and sorted by its key. */
    record Keyed(String text, long key) {
        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * Adds a field.
     *
     * @param keys letters and names, separated by spaces; the case of names does not matter
     */
    public void add(String keys, String heading, int width, Function<T, Object> value) {
        for (String key : keys.split(" ", -1)) {
            byKey.put(normalize(key), new Column<>(key, heading, width, value));
        }
    }

    public void add(String keys, String heading, Function<T, Object> value) {
        add(keys, heading, 10, value);
    }

    /** Adds a field whose heading in a table of {@link AccountingTable} is not its name. */
    public void addTitled(String name, String title, int width, Function<T, Object> value) {
        byKey.put(normalize(name), new Column<>(title, title, width, value));
    }

    /** Adds the fields of a part of each row. */
    public <P> void addAll(Columns<P> ofPart, Function<T, P> part) {
        ofPart.byKey.forEach((key, column) -> byKey.put(
                key, new Column<>(column.name(), column.heading(), column.width(), part.andThen(column.value()))));
    }

    /** Returns the same fields for other rows. */
    public <R> Columns<R> derive(BiFunction<Column<T>, R, Object> value) {
        Columns<R> derived = new Columns<>();
        byKey.forEach((key, column) -> derived.byKey.put(
                key, new Column<>(column.name(), column.heading(), column.width(), row -> value.apply(column, row))));
        return derived;
    }

    public List<String> names() {
        return byKey.values().stream().map(Column::name).toList();
    }

    public boolean has(String key) {
        return byKey.containsKey(normalize(key));
    }

    /** Returns the fields that have a letter: small letters first, as in Slurm's {@code %all}. */
    List<Column<T>> withLetters() {
        return byKey.values().stream()
                .filter(column -> column.name().length() == 1)
                .sorted(Comparator.comparing(
                        column -> Character.isUpperCase(column.name().charAt(0))))
                .toList();
    }

    private static String normalize(String key) {
        return key.length() == 1 ? key : key.toLowerCase(Locale.ROOT);
    }

    public Column<T> get(String key) {
        Column<T> column = byKey.get(normalize(key));
        if (column == null) {
            throw Values.bad(
                    "format field",
                    key,
                    byKey.values().stream()
                            .map(Column::name)
                            .filter(name -> (name.length() == 1) == (key.length() == 1))
                            .collect(Collectors.joining(", ")));
        }
        return column;
    }

    /** Returns a line of scontrol, such as {@code JobId=17 JobName=train}, for keys that are separated by spaces. */
    public String pairs(String keys, T row) {
        StringBuilder line = new StringBuilder();
        for (Map.Entry<String, Column<T>> pair : byLine.computeIfAbsent(keys, this::pairsOf)) {
            line.append(line.isEmpty() ? "" : " ")
                    .append(pair.getKey())
                    .append('=')
                    .append(pair.getValue().text(row));
        }
        return line.toString();
    }

    private List<Map.Entry<String, Column<T>>> pairsOf(String keys) {
        return Stream.of(keys.split(" ", -1))
                .map(key -> Map.entry(key, get(key)))
                .toList();
    }

    /** Sorts by keys such as {@code t} or {@code -p}; numbers within texts compare by value. */
    public List<T> sort(List<T> rows, List<String> keys) {
        List<Comparator<T>> orders = new ArrayList<>();
        for (String key : keys) {
            Column<T> column = get(key.replaceFirst("^[-+]", ""));
            IdentityHashMap<T, String> texts = new IdentityHashMap<>();
            Comparator<T> next = Comparator.comparing(row -> texts.computeIfAbsent(
                    row,
                    absent -> sortable(
                            column.value().apply(row) instanceof Keyed keyed
                                    ? Long.toString(keyed.key())
                                    : column.text(row))));
            orders.add(key.startsWith("-") ? next.reversed() : next);
        }
        return orders.stream()
                .reduce(Comparator::thenComparing)
                .map(order -> rows.stream().sorted(order).toList())
                .orElse(rows);
    }

    /** Pads each number in a text with zeros. It avoids regular expressions, because it runs for every row of a sorted list. */
    public static String sortable(String text) {
        StringBuilder padded = new StringBuilder();
        int copied = 0;
        for (int start = DIGIT.indexIn(text); start >= 0; start = DIGIT.indexIn(text, copied)) {
            int other = NO_DIGIT.indexIn(text, start);
            int end = other < 0 ? text.length() : other;
            padded.append(text, copied, start)
                    .append("0".repeat(Math.max(0, SORTED_DIGITS - (end - start))))
                    .append(text, start, end);
            copied = end;
        }
        return padded.append(text, copied, text.length()).toString();
    }
}
