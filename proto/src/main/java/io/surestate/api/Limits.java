package io.surestate.api;

import io.surestate.api.limits.AccessLimits;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.limits.FileLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.limits.LogLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.limits.WatchLimits;

/**
 * All limits under their released names.
 *
 * @deprecated use the classes of {@link io.surestate.api.limits}
 */
@Deprecated
public final class Limits
        implements AccessLimits,
                AgentLimits,
                ApiLimits,
                ClientLimits,
                FileLimits,
                JobLimits,
                LedgerLimits,
                LogLimits,
                NodeLimits,
                SchedulingLimits,
                WatchLimits {
    public static final long KEEP_ROOM_AFTER_MILLIS_DEFAULT = RESERVE_AFTER_MILLIS_DEFAULT;
    public static final long KEEP_ROOM_AFTER_MILLIS_MIN = RESERVE_AFTER_MILLIS_MIN;
    public static final long KEEP_ROOM_AFTER_MILLIS_MAX = RESERVE_AFTER_MILLIS_MAX;
    public static final int CLUSTER_COUNTABLES_MAX = CLUSTER_CONSUMABLES_MAX;
    public static final long NAMED_AMOUNT_MAX = CONSUMABLE_AMOUNT_MAX;

    private Limits() {}
}
