package io.surestate.command.input;

import io.surestate.command.CliException;
import io.surestate.manifest.Quantity;
import java.time.Duration;
import java.util.Optional;

/** Parses duration options. */
public final class Durations {
    private Durations() {}

    /** Parses {@code 30m} or {@code 1h30m}; invalid text is a usage error that names the option. */
    public static Duration of(String option, String typed) {
        try {
            return Quantity.duration(option, typed);
        } catch (IllegalArgumentException bad) {
            throw CliException.usage(String.valueOf(bad.getMessage()));
        }
    }

    /** Parses a limit as {@link #of} does. The result is empty for no text, {@code infinite} or {@code unlimited}. */
    public static Optional<Duration> limit(String option, String typed) {
        return typed.matches("(?i)(infinite|unlimited)?") ? Optional.empty() : Optional.of(of(option, typed));
    }
}
