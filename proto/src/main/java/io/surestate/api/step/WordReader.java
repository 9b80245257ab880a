package io.surestate.api.step;

import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the words of a line that a job may have written. Each method throws {@link IllegalArgumentException}. Not thread-safe. */
public final class WordReader {
    private static final Pattern NAME = Pattern.compile(":[\\w.-]{0,128}");
    private final StringTokenizer words;

    public WordReader(String line) {
        this.words = new StringTokenizer(line, " ");
    }

    boolean hasMore() {
        return words.hasMoreTokens();
    }

    public String word() {
        if (!words.hasMoreTokens()) {
            throw new IllegalArgumentException("the line ends early");
        }
        return words.nextToken();
    }

    public long number(long least, long most) {
        long number = Long.parseLong(word());
        if (number < least || number > most) {
            throw new IllegalArgumentException(number + " (expected: " + least + " to " + most + ")");
        }
        return number;
    }

    /** Reads a number that is not negative. */
    public int upTo(int most) {
        return (int) number(0, most);
    }

    /** Reads a colon and a name, which may be empty. */
    String name() {
        String word = word();
        if (!NAME.matcher(word).matches()) {
            throw new IllegalArgumentException("a name is malformed");
        }
        return word.substring(1);
    }

    /** Reads what {@link #join} has written. */
    public <T> List<T> list(Function<WordReader, T> item) {
        List<T> items = new ArrayList<>();
        for (int left = upTo(Integer.MAX_VALUE); left > 0; left--) {
            items.add(item.apply(this));
        }
        return List.copyOf(items);
    }

    /** Returns the number of items, followed by the items. */
    public static <T> String join(List<T> items, Function<T, String> text) {
        return items.size() + items.stream().map(item -> " " + text.apply(item)).collect(Collectors.joining());
    }
}
