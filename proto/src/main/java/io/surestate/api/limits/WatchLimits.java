package io.surestate.api.limits;

/** Limits of watches on a server. */
public interface WatchLimits {
    /** Revisions of changes kept for watchers. */
    int WATCH_REVISIONS_KEPT = 8_192;

    /** Changes in those revisions; a watch beyond either bound is compacted. */
    int WATCH_CHANGES_KEPT = 200_000;

    int WATCHERS_MAX = 2_000;

    /** Events in one message of a watch; a message is also closed when it passes {@link #WATCH_MESSAGE_BYTES_MAX}. */
    int WATCH_EVENTS_PER_MESSAGE_MAX = 1_000;

    /** A watcher that stops reading leaves one message in the server's buffers. */
    int WATCH_MESSAGE_BYTES_MAX = 256 << 10;

    /** Interval of progress notifications on an idle watch. */
    long WATCH_MARK_MILLIS = 5_000;

    /** A server sends watchers nothing unless it knows that it has all that was committed this long ago. */
    long WATCH_LAG_MILLIS_MAX = 5_000;

    /** Delay of the progress notification after revisions without matching events. */
    long WATCH_PROGRESS_MILLIS = 1_000;

    /** A watcher that is about to be compacted is disconnected after reading nothing for this long. */
    long WATCH_STALL_MILLIS_MAX = 1_000;
}
