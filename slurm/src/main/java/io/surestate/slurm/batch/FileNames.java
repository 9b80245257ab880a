package io.surestate.slurm.batch;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands Slurm's file name patterns, such as {@code %x-%4j.out}. */
public final class FileNames {
    private static final Pattern FIELD = Pattern.compile("%([0-9]{0,2})(.)");

    private FileNames() {}

    /** Returns whether the name depends on the task or its node. */
    public static boolean isPerTask(String pattern) {
        return FIELD.matcher(pattern).results().anyMatch(field -> "tnN".contains(field.group(2)));
    }

    /** A backslash keeps all letters from being replaced, and is dropped. */
    static String withoutEscapes(String pattern) {
        return pattern.contains("\\") ? pattern.replace("\\", "").replace("%", "%%") : pattern;
    }

    /** Letters without a value stay as they are. */
    public static String expand(String pattern, Map<String, String> values) {
        return FIELD.matcher(pattern).replaceAll(field -> {
            String value = field.group(2).equals("%") ? "%" : values.getOrDefault(field.group(2), field.group());
            int zeros = value.matches("[0-9]+") ? Integer.parseInt("0" + field.group(1)) - value.length() : 0;
            return Matcher.quoteReplacement("0".repeat(Math.max(0, zeros)) + value);
        });
    }
}
