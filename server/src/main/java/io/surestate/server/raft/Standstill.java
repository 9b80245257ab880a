package io.surestate.server.raft;

import java.time.Duration;
import java.util.Optional;

/** Notices that the state does not follow the log, whatever holds it up. One thread looks; any may ask. */
final class Standstill {
    /** A process that was frozen whole had no time to apply anything. */
    private static final long BETWEEN_LOOKS_NANOS_MAX = 1_000_000_000;

    /** A large entry takes as long on any other server, so only an endless computation counts as a stall. */
    private static final int COMPUTING_FACTOR = 30;

    private final Duration max;
    private long cpuNanos;
    private long applied = Long.MIN_VALUE;
    private long lookedNanos;
    private long standingNanos;
    private volatile Optional<String> reason = Optional.empty();

    /** {@code max}: how long nothing may be applied while entries wait. */
    Standstill(Duration max) {
        this.max = max;
    }

    /**
     * To be called several times a second.
     *
     * @param committed index of the newest confirmed entry
     * @param appliedNow index of the last entry in the state; -1 = none
     * @param cpuNanosNow differs from that of the look before while entries are computed on
     */
    void look(long committed, long appliedNow, long cpuNanosNow, long nowNanos) {
        if (appliedNow != applied || appliedNow >= committed) {
            applied = appliedNow;
            standingNanos = 0;
            reason = Optional.empty();
        } else {
            standingNanos += Math.min(nowNanos - lookedNanos, BETWEEN_LOOKS_NANOS_MAX)
                    / (cpuNanosNow == cpuNanos ? 1 : COMPUTING_FACTOR);
            if (reason.isEmpty() && standingNanos > max.toNanos()) {
                reason = Optional.of("state: stands at revision " + Math.max(0, appliedNow) + " for more than "
                        + max.toSeconds() + "s while the log is at " + committed
                        + " (expected: to follow it; look at the disk of this server, then start it again)");
            }
        }
        lookedNanos = nowNanos;
        cpuNanos = cpuNanosNow;
    }

    /** Empty while the state follows. */
    Optional<String> reason() {
        return reason;
    }
}
