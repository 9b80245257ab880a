package io.surestate.api.limits;

/** Limits of the replicated log and the history. */
public interface LogLimits {
    /** Commands that share one log entry. */
    int ENTRY_COMMANDS_MAX = 256;

    /** Bytes after which a log entry takes no further command. */
    int ENTRY_BYTES_MAX = 3 << 20;

    /** Bytes of commands accepted by one server and not yet answered. */
    long PENDING_BYTES_MAX = 64L << 20;

    /** Commands accepted by one server and not yet answered. */
    int PENDING_COMMANDS_MAX = 20_000;

    long HISTORY_AGE_MILLIS_MIN = 3_600_000;

    long HISTORY_AGE_MILLIS_MAX = 100L * 365 * 24 * 3_600_000;

    long HISTORY_BYTES_MIN = 1 << 20;

    /** Of new clusters: the database, its older files and two snapshots fit on a disk of 20 GB. */
    long HISTORY_BYTES_DEFAULT = 4L << 30;

    /** Keys of history that one command deletes. */
    int HISTORY_ROWS_DELETED_MAX = 10_000;

    /** Holds ended, and outcomes and holds forgotten, by one Tick; of each so many. */
    int EXPIRIES_PER_TICK_MAX = 1_000;

    /** Revisions whose digests are kept. */
    int DIGESTS_KEPT = 4_096;
}
