package io.surestate.server.replication.raft;

import io.surestate.log.v1.LogEntry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Says when a snapshot is due, so that a restart has little to apply again: after so many entries, commands or bytes, or some time. Writing
 * one after another takes at most a quarter of the time, most of it waiting for apply and the disk. Thread-safe.
 */
final class SnapshotSchedule {
    /** A server that just started applies about as many in a second. */
    static final long COMMANDS_MAX = 4_000;

    /** Enough once a second has passed: a server that commits slowly replays slowly too. */
    static final long COMMANDS_AFTER_A_SECOND = 1_000;

    static final long BYTES_MAX = 32 << 20;
    static final Duration AGE_MAX = Duration.ofMinutes(10);
    /** After a start, commands do not count for this long: most are replayed, and a snapshot would delay readiness. */
    static final Duration START_GRACE = Duration.ofSeconds(10);

    private static final int PAUSE_FACTOR = 3;

    private final long entriesMax;
    private final long graceEndNanos;
    private Counted since = Counted.NOTHING;
    private Counted atBegin = Counted.NOTHING;
    private long begunNanos;
    private long notBeforeNanos;

    private record Counted(long entries, long commands, long bytes) {
        static final Counted NOTHING = new Counted(0, 0, 0);

        Counted minus(Counted other) {
            return new Counted(entries - other.entries, commands - other.commands, bytes - other.bytes);
        }
    }

    SnapshotSchedule(long entriesMax, long nowNanos) {
        this.entriesMax = entriesMax;
        this.graceEndNanos = nowNanos + START_GRACE.toNanos();
        this.begunNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
    }

    /** An entry was committed that no snapshot holds. */
    synchronized void count(LogEntry entry) {
        since = new Counted(
                since.entries + 1, since.commands + entry.getCommandsCount(), since.bytes + entry.getSerializedSize());
    }

    synchronized boolean isDue(long nowNanos) {
        long commands = nowNanos - graceEndNanos >= 0 ? since.commands : 0;
        boolean much = since.entries >= entriesMax || commands >= COMMANDS_MAX || since.bytes >= BYTES_MAX;
        boolean old = since.entries > 0 && nowNanos - begunNanos >= AGE_MAX.toNanos();
        boolean some = commands >= COMMANDS_AFTER_A_SECOND && nowNanos - begunNanos >= TimeUnit.SECONDS.toNanos(1);
        return (much || some || old) && nowNanos - notBeforeNanos >= 0;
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
