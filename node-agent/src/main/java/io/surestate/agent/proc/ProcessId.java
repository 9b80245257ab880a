package io.surestate.agent.proc;

import java.util.Comparator;
import java.util.Optional;

/**
 * A PID with its start time, to guard against PID reuse.
 *
 * @param startTicks start time as in {@code /proc/PID/stat}
 */
public record ProcessId(long pid, long startTicks) {
    public static final Comparator<ProcessId> OLDEST_FIRST =
            Comparator.comparingLong(ProcessId::startTicks).thenComparingLong(ProcessId::pid);

    /** Reads {@code PID START}. */
    public static Optional<ProcessId> parse(String text) {
        String[] parts = text.strip().split(" ", -1);
        if (parts.length != 2) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ProcessId(Long.parseLong(parts[0]), Long.parseLong(parts[1])));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Returns whether both name one process. Without the start time of either, the PID decides. */
    public boolean matches(ProcessId other) {
        return pid == other.pid
                && (startTicks == other.startTicks
                        || Math.max(startTicks, other.startTicks) == ProcessStat.UNKNOWN_START);
    }
}
