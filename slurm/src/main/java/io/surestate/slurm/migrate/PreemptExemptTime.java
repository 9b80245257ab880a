package io.surestate.slurm.migrate;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.command.input.Times;
import java.util.Optional;

/** Converts {@code PreemptExemptTime} of the cluster or of a QOS to a minimum run time. */
final class PreemptExemptTime {
    private static final String KEY = "preemptexempttime";

    private PreemptExemptTime() {}

    /** Returns nothing if it is unset or -1. A QOS with 0 overrides the cluster's time. */
    static Optional<Long> takeMillis(Entry entry) {
        return entry.take(KEY)
                .filter(text -> !text.equalsIgnoreCase("none") && !text.equals("-1") && !Times.isUnlimited(text))
                .map(text -> Math.min(Times.limitMillis(entry.field(KEY), text), SchedulingLimits.MIN_RUN_MILLIS_MAX));
    }
}
