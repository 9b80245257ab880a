package io.surestate.api.field;

import io.surestate.api.Ranges;
import io.surestate.api.limits.SchedulingLimits;
import java.util.Optional;

/** Checks the time for which the cluster or a class protects a job from preemption. Pure. */
public final class MinRunTimes {
    private MinRunTimes() {}

    /** Describes a time that is out of range. */
    public static Optional<String> problem(long millis) {
        return Ranges.durationProblem("minRunTime", millis, 0, SchedulingLimits.MIN_RUN_MILLIS_MAX);
    }
}
