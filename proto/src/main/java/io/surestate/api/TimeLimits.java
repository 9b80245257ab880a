package io.surestate.api;

import io.surestate.api.v1.JobSpecOrBuilder;

/** The range within which a job's time limit may be lowered when it starts. Apply calls this. Pure. */
public final class TimeLimits {
    private static final long MINUTE_MILLIS = 60_000;

    private TimeLimits() {}

    /** The least time that the job must have; 0 if it states neither limit. */
    public static long shortest(JobSpecOrBuilder spec) {
        return canBeLowered(spec) ? spec.getMinTimeLimitMillis() : spec.getTimeLimitMillis();
    }

    public static boolean canBeLowered(JobSpecOrBuilder spec) {
        return spec.getMinTimeLimitMillis() != 0 && isBelowLimit(spec, spec.getMinTimeLimitMillis());
    }

    /** Whether this is less than the job's limit, and no less than the job allows. */
    public static boolean canBeLoweredTo(JobSpecOrBuilder spec, long millis) {
        return canBeLowered(spec) && millis >= spec.getMinTimeLimitMillis() && isBelowLimit(spec, millis);
    }

    /** The limit for a job that has only so much time: its whole minutes, but no less than the job allows. */
    public static long within(JobSpecOrBuilder spec, long availableMillis) {
        return canBeLowered(spec) && isBelowLimit(spec, availableMillis)
                ? Math.max(spec.getMinTimeLimitMillis(), availableMillis / MINUTE_MILLIS * MINUTE_MILLIS)
                : spec.getTimeLimitMillis();
    }

    private static boolean isBelowLimit(JobSpecOrBuilder spec, long millis) {
        return spec.getTimeLimitMillis() == 0 || millis < spec.getTimeLimitMillis();
    }
}
