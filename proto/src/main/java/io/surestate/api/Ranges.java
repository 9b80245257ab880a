package io.surestate.api;

import java.util.Optional;

/** Says why a number is outside its range; empty = it is inside. */
public final class Ranges {
    private static final long SECOND_MILLIS = 1_000;
    private static final long MINUTE_MILLIS = 60 * SECOND_MILLIS;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    private Ranges() {}

    public static Optional<String> problem(String field, long value, long min, long max) {
        return value < min || value > max
                ? Optional.of(field + ": " + value + " (expected: " + min + (min < 0 ? " to " : "-") + max + ")")
                : Optional.empty();
    }

    /** For milliseconds, whose bounds are shown in larger units. */
    public static Optional<String> durationProblem(String field, long millis, long min, long max) {
        return millis < min || millis > max
                ? Optional.of(field + ": " + millis + " ms (expected: " + describe(min) + " to " + describe(max) + ")")
                : Optional.empty();
    }

    /** In the largest unit of which it is a whole number; a day is 24 h. Apply stores this text, so it is frozen. */
    public static String describe(long millis) {
        if (millis % DAY_MILLIS == 0 && millis > DAY_MILLIS) {
            return millis / DAY_MILLIS + " days";
        }
        if (millis % HOUR_MILLIS == 0 && millis > 0) {
            return millis / HOUR_MILLIS + " h";
        }
        if (millis % MINUTE_MILLIS == 0 && millis > 0) {
            return millis / MINUTE_MILLIS + " min";
        }
        return millis % SECOND_MILLIS == 0 ? millis / SECOND_MILLIS + " s" : millis + " ms";
    }
}
