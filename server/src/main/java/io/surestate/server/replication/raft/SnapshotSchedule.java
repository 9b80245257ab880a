package io.surestate.server.replication.raft;

import io.surestate.statemachine.AppliedEntry;
import java.time.Duration;

/**
 * Says when a snapshot is due: once a restart would take too long to replay the log, or after so many entries or bytes, or some time.
 * Writing one after another takes at most a quarter of the time, most of it waiting for apply and the disk. Thread-safe.
 */
final class SnapshotSchedule {
    /** As {@link ReplayTime} estimates it. */
    static final Duration REPLAY_MAX = Duration.ofSeconds(4);

    static final long BYTES_MAX = 32 << 20;
    static final Duration AGE_MAX = Duration.ofMinutes(10);
    /** After a start, the replay time does not count for this long, because a snapshot would delay readiness. */
    static final Duration START_GRACE = Duration.ofSeconds(10);

    private static final int PAUSE_FACTOR = 3;

    private final long entriesMax;
    private final long graceEndNanos;
    private Counted since = Counted.NOTHING;
    private Counted atBegin = Counted.NOTHING;
    private long begunNanos;
    private long notBeforeNanos;

    private record Counted(long entries, long replayNanos, long bytes) {
        static final Counted NOTHING = new Counted(0, 0, 0);

        Counted minus(Counted other) {
            return new Counted(entries - other.entries, replayNanos - other.replayNanos, bytes - other.bytes);
        }
    }

    SnapshotSchedule(long entriesMax, long nowNanos) {
        this.entriesMax = entriesMax;
        this.graceEndNanos = nowNanos + START_GRACE.toNanos();
        this.begunNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
    }

    /** An entry of so many bytes was applied that no snapshot holds. */
    synchronized void count(AppliedEntry entry, int bytes) {
        since = new Counted(
                since.entries + 1, since.replayNanos + ReplayTime.of(entry).toNanos(), since.bytes + bytes);
    }

    synchronized boolean isDue(long nowNanos) {
        boolean slow = since.replayNanos >= REPLAY_MAX.toNanos() && nowNanos - graceEndNanos >= 0;
        boolean much = since.entries >= entriesMax || since.bytes >= BYTES_MAX;
        boolean old = since.entries > 0 && nowNanos - begunNanos >= AGE_MAX.toNanos();
        return (slow || much || old) && nowNanos - notBeforeNanos >= 0;
    }

    /** A snapshot is being written; it holds all that was counted. */
    synchronized void begin(long nowNanos) {
        begunNanos = nowNanos;
        atBegin = since;
    }

    /** The snapshot is written. */
    synchronized void end(long nowNanos) {
        since = since.minus(atBegin);
        atBegin = Counted.NOTHING;
        notBeforeNanos = nowNanos + PAUSE_FACTOR * (nowNanos - begunNanos);
    }
}
