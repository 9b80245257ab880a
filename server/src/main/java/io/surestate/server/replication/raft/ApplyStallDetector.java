package io.surestate.server.replication.raft;

import java.time.Duration;
import java.util.Optional;

/** Detects that committed entries are not being applied, whatever the cause. Polled by one thread, read by any. */
final class ApplyStallDetector {
    /** A process that was frozen whole had no time to apply anything. */
    private static final long POLL_GAP_NANOS_MAX = 1_000_000_000;

    /** A large entry takes as long on any other server, so only an endless computation counts as a stall. */
    private static final int COMPUTING_FACTOR = 30;

    private final Duration max;
    private long cpuNanos;
    private long applied = Long.MIN_VALUE;
    private long polledNanos;
    private long stalledNanos;
    private volatile Optional<String> reason = Optional.empty();

    /** {@code max}: how long nothing may be applied while entries wait. */
    ApplyStallDetector(Duration max) {
        this.max = max;
    }

    /**
     * To be called several times a second.
     *
     * @param committed index of the newest confirmed entry
     * @param appliedNow index of the last entry in the state; -1 = none
     * @param cpuNanosNow differs from the previous poll's while entries are computed on
     */
    void check(long committed, long appliedNow, long cpuNanosNow, long nowNanos) {
        if (appliedNow != applied || appliedNow >= committed) {
            applied = appliedNow;
            stalledNanos = 0;
            reason = Optional.empty();
        } else {
            stalledNanos += Math.min(nowNanos - polledNanos, POLL_GAP_NANOS_MAX)
                    / (cpuNanosNow == cpuNanos ? 1 : COMPUTING_FACTOR);
            if (reason.isEmpty() && stalledNanos > max.toNanos()) {
                reason = Optional.of("state: apply stalled at revision " + Math.max(0, appliedNow) + " for more than "
                        + max.toSeconds() + "s while the log is at " + committed
                        + " (expected: to follow it; look at the disk of this server, then start it again)");
            }
        }
        polledNanos = nowNanos;
        cpuNanos = cpuNanosNow;
    }

    /** Empty unless apply is stalled. */
    Optional<String> reason() {
        return reason;
    }
}
