package io.surestate.server.config;

import io.surestate.api.limits.LogLimits;

/**
 * How many bytes each part of a server may keep, as shares of its heap. Messages count as encoded, the state as objects.
 *
 * @param committedEntries committed and not applied yet; the log waits beyond it
 * @param pendingCommands accepted and not answered yet; more are refused
 * @param watchedChanges kept for watchers; the oldest are dropped beyond it
 * @param liveState jobs, tasks, allocations, nodes, holds and outcomes; requests that add more are refused
 * @param clientMessages large requests being answered, and as much of large replies being sent; more are refused
 * @param desiredStates being sent to agents; the rest waits
 * @param logSegment of one file of the log: Ratis keeps the newest files in memory as a whole
 */
public record MemoryLimits(
        long committedEntries,
        long pendingCommands,
        long watchedChanges,
        long liveState,
        long clientMessages,
        long desiredStates,

        long logSegment) {
    /** Of this process. */
    public static MemoryLimits ofThisProcess() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    public static MemoryLimits ofHeap(long heapBytes) {
        long part = heapBytes / 16;
        return new MemoryLimits(
                part, Math.min(part, LogLimits.PENDING_BYTES_MAX), 2 * part, 8 * part, part, part, part / 2);
    }
}
