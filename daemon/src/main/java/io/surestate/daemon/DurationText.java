package io.surestate.daemon;

import java.time.Duration;

/** Writes a duration for a message, as one would in a configuration file. */
public final class DurationText {
    private DurationText() {}

    /** In the largest unit of which it is a whole number: {@code 4s}, {@code 90s}, {@code 30m}. */
    public static String of(Duration duration) {
        if (duration.toMillisPart() != 0) {
            return duration.toMillis() + "ms";
        }
        if (duration.toSecondsPart() != 0 || duration.isZero()) {
            return duration.toSeconds() + "s";
        }
        return duration.toMinutesPart() != 0 ? duration.toMinutes() + "m" : duration.toHours() + "h";
    }
}
