package io.surestate.server.replication.raft;

import io.surestate.statemachine.AppliedEntry;
import java.time.Duration;

/**
 * Estimates how long a restarted server takes to apply an entry again. The time of the first apply would be no guide,
 * because a new JVM has not compiled its code yet. {@code bench/run RestartTime} shows the result. Pure.
 */
final class ReplayTime {
    private static final long ENTRY_NANOS = 200_000;
    private static final long COMMAND_NANOS = 60_000;
    private static final long CHANGE_NANOS = 50_000;

    private ReplayTime() {}

    static Duration of(AppliedEntry entry) {
        return Duration.ofNanos(ENTRY_NANOS
                + COMMAND_NANOS * entry.outcomes().size()
                + CHANGE_NANOS * entry.changes().size());
    }
}
