package io.surestate.api;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The {@code cpuFrequency} of a task: {@code low}, {@code medium}, {@code high}, or such as {@code 2.4GHz}. Pure. */
public final class CpuFrequency {
    private static final Pattern HERTZ = Pattern.compile("(?i)([0-9]{1,8}(?:\\.[0-9]{1,6})?) ?([kMG])Hz");

    private static final long KILOHERTZ_MIN = 100_000;
    private static final long KILOHERTZ_MAX = 10_000_000;

    private CpuFrequency() {}

    /** What is wrong with the text; an empty one asks for nothing. */
    public static Optional<String> problem(String field, String text) {
        boolean valid = text.matches("(?i)|low|medium|high")
                || (HERTZ.matcher(text).matches()
                        && kilohertz(text, KILOHERTZ_MIN, KILOHERTZ_MAX) == kilohertz(text, 0, Long.MAX_VALUE));
        return valid
                ? Optional.empty()
                : Optional.of(Names.message(
                        field, text, "low, medium, high, or a frequency of 100MHz to 10GHz, such as 2.4GHz"));
    }

    /** The frequency within the range of a core. */
    public static long kilohertz(String text, long lowest, long highest) {
        Matcher hertz = HERTZ.matcher(text);
        if (hertz.matches()) {
            double scale = Math.pow(1_000, "KMG".indexOf(hertz.group(2).toUpperCase(Locale.ROOT)));
            return Math.max(lowest, Math.min(highest, Math.round(Double.parseDouble(hertz.group(1)) * scale)));
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "low" -> lowest;
            case "medium" -> (lowest + highest) / 2;
            default -> highest;
        };
    }
}
