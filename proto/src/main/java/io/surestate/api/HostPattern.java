package io.surestate.api;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One entry of a Slurm host list, such as {@code gpu-[01-08,12]-ib}, matched without expanding it. Apply calls this. Pure. */
public final class HostPattern {
    private static final Pattern ENTRY =
            Pattern.compile("([a-z0-9.-]{0,253})(?:\\[([0-9,-]{1,65536})]([a-z0-9.-]{0,253}))?");
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})(?:-([0-9]{1,18}))?");

    private HostPattern() {}

    public static boolean isValid(String pattern) {
        Matcher entry = ENTRY.matcher(pattern);
        if (pattern.isEmpty() || !entry.matches()) {
            return false;
        }
        return entry.group(2) == null
                || Stream.of(entry.group(2).split(",", -1))
                        .map(RANGE::matcher)
                        .allMatch(range -> range.matches() && Long.parseLong(range.group(1)) <= last(range));
    }

    /** Whether a valid pattern covers the name. */
    public static boolean matches(String pattern, String name) {
        int open = pattern.indexOf('[');
        if (open < 0) {
            return pattern.equals(name);
        }
        int close = pattern.indexOf(']');
        int end = name.length() - (pattern.length() - close - 1);
        if (end <= open || !name.regionMatches(0, pattern, 0, open) || !name.endsWith(pattern.substring(close + 1))) {
            return false;
        }
        String digits = name.substring(open, end);
        return digits.matches("[0-9]{1,18}")
                && Stream.of(pattern.substring(open + 1, close).split(",", -1))
                        .map(RANGE::matcher)
                        .anyMatch(range -> range.matches() && covers(range, digits));
    }

    /** The first number of a range gives the width to which all are padded. */
    private static boolean covers(Matcher range, String digits) {
        long number = Long.parseLong(digits);
        return number >= Long.parseLong(range.group(1))
                && number <= last(range)
                && digits.length()
                        == Math.max(
                                range.group(1).length(), Long.toString(number).length());
    }

    private static long last(Matcher range) {
        return Long.parseLong(range.group(range.group(2) == null ? 1 : 2));
    }
}
