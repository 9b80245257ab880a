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

    /** Under a load that leaves time for it, a restart replays only about this much, or what came in {@link #QUIET_INTERVAL}. */
    static final Duration QUIET_REPLAY_MAX = Duration.ofMillis(250);

    static final Duration QUIET_INTERVAL = Duration.ofSeconds(15);

    static final long BYTES_MAX = 32 << 20;
    static final Duration AGE_MAX = Duration.ofMinutes(10);
    /** After a start, the replay time does not count for this long, because a snapshot would delay readiness. */
    static final Duration START_GRACE = Duration.ofSeconds(10);

    private static final int PAUSE_FACTOR = 3;

    /** Snapshots that only shorten a short replay take at most a twentieth of the time. */
    private static final int QUIET_PAUSE_FACTOR = 20;

    private final long entriesMax;
    private final long graceEndNanos;
    private Counted since = Counted.NOTHING;
    private Counted atBegin = Counted.NOTHING;
    private long begunNanos;
    private long notBeforeNanos;
    private long quietNotBeforeNanos;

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
        this.quietNotBeforeNanos = nowNanos + QUIET_INTERVAL.toNanos();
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
        boolean worthwhile = since.replayNanos >= QUIET_REPLAY_MAX.toNanos() && nowNanos - quietNotBeforeNanos >= 0;
        return (slow || much || old || worthwhile) && nowNanos - notBeforeNanos >= 0;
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
        quietNotBeforeNanos =
                begunNanos + Math.max(QUIET_INTERVAL.toNanos(), QUIET_PAUSE_FACTOR * (nowNanos - begunNanos));
    }
}
