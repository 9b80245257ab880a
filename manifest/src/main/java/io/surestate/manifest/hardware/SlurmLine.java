package io.surestate.manifest.hardware;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One logical line of a Slurm configuration: {@code Key=value Key=value}. Immutable.
 *
 * <p>Source of the syntax: {@code keyvalue_pattern} and {@code _get_next_line} in Slurm's src/common/parse_config.c.
 *
 * @param source the file that contains it
 * @param number of its first physical line
 * @param values by key in lower case, as written
 * @param bare the keys whose values have no quotes, and whether a space follows their equals sign
 */
public record SlurmLine(HardwareSource source, int number, Map<String, String> values, Map<String, Boolean> bare) {
    /** Kind and only key of an {@code Include FILE} line. No {@code Key=value} pair can have this key. */
    static final String INCLUDE = "<include>";

    private static final Pattern INCLUDE_LINE = Pattern.compile("(?i)\\s*include\\s+(\\S+)\\s*");
    private static final Pattern COMMENT = Pattern.compile("(?<!\\\\)#");
    private static final Pattern PAIR = Pattern.compile(
            "\\G\\s*([A-Za-z][\\w.]*)\\s*[-*+/]?=\\s*(\"[^\"]*+\"(?:,(?:\"[^\"]*+\"|[^\\s\"]++))*+|(?!\")\\S*)\\s*");

    /** Text from a web page has no-break spaces and the like. This matches those that separate words, and none within a value. */
    private static final Pattern UNUSUAL_SEPARATOR =
            Pattern.compile("(?<![^\\s=])_++|(?<!_)_++(?=[\\s\\\\]|$|[A-Za-z][\\w.]*+[-*+/]?=)"
                    .replace("_", "[\\p{Zs}\\u200b\\ufeff&&[^ ]]"));

    private static final Pattern LOOKS_LIKE_PAIR = Pattern.compile("[A-Za-z][\\w.]*[-*+/]?=.*");

    SlurmLine(HardwareSource source, int number, Map<String, String> values) {
        this(source, number, values, Map.of());
    }

    /** A backslash at the end joins lines; {@code #} begins a comment; lines without a pair are refused. */
    static List<SlurmLine> of(HardwareSource source) {
        List<SlurmLine> lines = new ArrayList<>();
        StringBuilder joined = new StringBuilder();
        int first = 0;
        for (SourceLine line : SourceLine.of(source)) {
            first = joined.length() == 0 ? line.number() : first;
            String text = UNUSUAL_SEPARATOR
                    .matcher(COMMENT.split(line.text(), 2)[0])
                    .replaceAll(" ")
                    .stripTrailing();
            if (text.endsWith("\\")) {
                joined.append(text, 0, text.length() - 1).append(text.endsWith(",\\") ? "" : " ");
                continue;
            }
            String whole = joined.append(text).toString();
            joined.setLength(0);
            if (!whole.isBlank()) {
                lines.add(parse(source, first, whole));
            }
        }
        if (joined.length() > 0) {
            throw source.at(first, "a backslash at the end (expected: a line that goes on)");
        }
        return lines;
    }

    private static SlurmLine parse(HardwareSource source, int number, String text) {
        Matcher include = INCLUDE_LINE.matcher(text);
        if (include.matches()) {
            return new SlurmLine(source, number, Map.of(INCLUDE, include.group(1)));
        }
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, Boolean> unquoted = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        int end = 0;
        while (pair.find()) {
            String value = pair.group(2);
            String bare = value.startsWith("\"") ? value.replace("\"", "") : value;
            if (values.put(pair.group(1).toLowerCase(Locale.ROOT), bare) != null) {
                throw source.at(number, pair.group(1), value, "each key once");
            }
            if (bare.equals(value)) {
                unquoted.put(pair.group(1).toLowerCase(Locale.ROOT), text.charAt(pair.start(2) - 1) != '=');
            }
            end = pair.end();
        }
        if (end != text.length()) {
            throw source.at(number, "line", text.substring(end).strip(), "Key=value pairs");
        }
        return new SlurmLine(source, number, values, unquoted);
    }

    /**
     * Warns of values that read {@code Key=value}: a key without a value takes the next pair as its own.
     *
     * @param nestingIsUsual as in {@code SchedulerParameters=bf_window=60}; then only a space before the value is suspect
     */
    public Stream<String> warnings(boolean nestingIsUsual) {
        return bare.keySet().stream()
                .filter(key -> LOOKS_LIKE_PAIR.matcher(value(key)).matches()
                        && (!nestingIsUsual || bare.getOrDefault(key, false)))
                .map(key -> String.valueOf(problem(
                                key,
                                value(key),
                                "a value; this Key=value pair is read as one, so its own key is not set")
                        .getMessage()));
    }

    HardwareException problem(String field, String value, String expected) {
        return source.at(number, field, value, expected);
    }

    /** What kind of line it is, in lower case. */
    public String kind() {
        return values.keySet().iterator().next();
    }

    /** Empty if absent. */
    String value(String key) {
        return values.getOrDefault(key, "");
    }
}
