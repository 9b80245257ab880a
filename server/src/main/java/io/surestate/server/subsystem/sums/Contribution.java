package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.UsageAmounts;
import io.surestate.api.v1.UsageKey;
import io.surestate.log.v1.UsageAccount;
import java.time.Duration;

/** Holds amounts that are spread evenly over a time, which includes its start but not its end. */
public record Contribution(UsageAccount account, UsageKey key, long fromMillis, long toMillis, UsageAmounts amounts) {
    public static final long HALF_HOUR_MILLIS = Duration.ofMinutes(30).toMillis();
    public static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** Returns the start of the half hour that has this time. */
    public static long halfHourOf(long millis) {
        return millis - Math.floorMod(millis, HALF_HOUR_MILLIS);
    }

    public boolean overlaps(long startMillis, long endMillis) {
        return Math.max(fromMillis, startMillis) < Math.min(toMillis, endMillis);
    }

    /** Adds the part within a window. The parts of adjacent windows add up exactly to that of both. */
    public void addTo(Tally tally, long startMillis, long endMillis) {
        tally.add(amounts, whole -> before(endMillis, whole) - before(startMillis, whole));
    }

    private long before(long millis, long whole) {
        if (millis >= toMillis) {
            return whole;
        }
        return millis <= fromMillis ? 0 : Math.round((double) whole * (millis - fromMillis) / (toMillis - fromMillis));
    }
}
