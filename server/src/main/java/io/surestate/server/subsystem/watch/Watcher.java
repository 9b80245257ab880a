package io.surestate.server.subsystem.watch;

import io.surestate.api.limits.WatchLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchResponse;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one watch, without threads or I/O. Its owner gives it a turn after an apply, when the transport
 * becomes ready, and periodically. It sends only while the transport is ready and copies nothing out of the feed or the
 * listed view.
 *
 * <p>It ends with {@code COMPACTED} if its revision or list is older than the feed, or with {@code RESOURCE_EXHAUSTED}
 * and a resume token if the reader is too slow. The latter comes early enough for the token to be usable.
 */
public final class Watcher {
    private static final int ENTRIES_PER_TURN = 64;
    private static final int MESSAGES_PER_TURN = 64;
    private static final long MARK_NANOS = WatchLimits.WATCH_MARK_MILLIS * 1_000_000;
    private static final long PROGRESS_NANOS = WatchLimits.WATCH_PROGRESS_MILLIS * 1_000_000;
    private static final long STALL_NANOS = WatchLimits.WATCH_STALL_MILLIS_MAX * 1_000_000;

    private final WatchFeed feed;
    private final WatchScope scope;
    private final String historyId;
    private final Queue<AppliedEntry> fetched = new ArrayDeque<>();
    /** What is being sent: the initial list, or a revision. */
    private @Nullable Fragments current;
    /** The cursor: everything up to here was sent. */
    private WatchFeed.Mark cursor;

    private boolean greeted;
    private boolean reported;
    private boolean ended;
    private long sentNanos;
    private long sentRevision;

    /** What the owner does after a turn. */
    public enum Turn {
        /** There is more to do now. */
        AGAIN,
        /** Nothing to do until something happens. */
        WAIT,
        /** The watch is over. */
        ENDED
    }

    private Watcher(WatchFeed feed, WatchScope scope, String historyId, WatchFeed.Mark cursor) {
        this.feed = feed;
        this.scope = scope;
        this.historyId = historyId;
        this.cursor = cursor;
    }

    /** Changes after a revision. */
    static Watcher after(WatchFeed feed, WatchScope scope, String historyId, WatchFeed.Mark cursor) {
        return new Watcher(feed, scope, historyId, cursor);
    }

    /** Everything in the view, then the changes after it. */
    static Watcher listing(WatchFeed feed, WatchScope scope, StateView view) {
        String historyId = view.state().meta().getHistoryId();
        WatchFeed.Mark at = WatchFeed.Mark.of(view);
        Watcher watcher = new Watcher(feed, scope, historyId, at);
        watcher.current = new Fragments(at, watcher.token(at.revision()), true, WatchEvents.of(view, scope));
        return watcher;
    }

    /** Sends what the transport accepts, up to the limits of one turn. */
    public Turn turn(WatchSink sink, long nowNanos) {
        if (ended) {
            return Turn.ENDED;
        }
        if (lost()) {
            return end(sink, reported && !listing() ? cut() : compacted());
        }
        if (!sink.ready()) {
            return stalled(nowNanos) ? end(sink, cut()) : Turn.WAIT;
        }
        greet(sink, nowNanos);
        int entries = ENTRIES_PER_TURN;
        int messages = MESSAGES_PER_TURN;
        while (sink.ready() && entries > 0 && messages > 0) {
            Fragments sending = current;
            if (sending != null) {
                sendOne(sending, sink, nowNanos);
                messages--;
            } else if (!beginNext()) {
                return lost() ? end(sink, cut()) : markIfQuiet(sink, nowNanos);
            } else {
                entries--;
            }
        }
        return sink.ready() ? Turn.AGAIN : Turn.WAIT;
    }

    /** Whether changes after the cursor were compacted. */
    private boolean lost() {
        return cursor.revision() < feed.oldest();
    }

    /** Whether the cursor is stuck and about to be compacted. */
    private boolean stalled(long nowNanos) {
        return reported && !listing() && cursor.revision() < feed.edge() && nowNanos - sentNanos >= STALL_NANOS;
    }

    private boolean listing() {
        Fragments sending = current;
        return sending != null && sending.initial();
    }

    /** The first message carries the start revision, so that a list at that revision can be joined without a gap. */
    private void greet(WatchSink sink, long nowNanos) {
        if (!greeted && !listing()) {
            mark(sink, nowNanos);
        }
        greeted = true;
    }

    private void sendOne(Fragments sending, WatchSink sink, long nowNanos) {
        WatchResponse message = sending.next();
        if (message.getLastInRevision()) {
            cursor = new WatchFeed.Mark(message.getRevision(), message.getTimeMillis());
            current = null;
            reported = true;
        }
        send(sink, message, nowNanos);
    }

    /** Goes to the next entry; false = there is none. */
    private boolean beginNext() {
        if (fetched.isEmpty()) {
            Optional<List<AppliedEntry>> more = feed.after(cursor.revision(), ENTRIES_PER_TURN);
            fetched.addAll(more.orElse(List.of()));
        }
        AppliedEntry entry = fetched.poll();
        if (entry == null) {
            return false;
        }
        WatchFeed.Mark at = feed.markOf(entry.revision());
        Iterator<WatchEvent> events = WatchEvents.of(entry.changes(), scope);
        if (events.hasNext()) {
            current = new Fragments(at, token(at.revision()), false, events);
        } else {
            cursor = at;
        }
        return true;
    }

    private Turn markIfQuiet(WatchSink sink, long nowNanos) {
        long quietNanos = nowNanos - sentNanos;
        boolean progress = cursor.revision() > sentRevision;
        if (quietNanos >= MARK_NANOS || (progress && quietNanos >= PROGRESS_NANOS)) {
            mark(sink, nowNanos);
        }
        return Turn.WAIT;
    }

    private void mark(WatchSink sink, long nowNanos) {
        reported = true;
        WatchResponse mark = WatchResponse.newBuilder()
                .setRevision(cursor.revision())
                .setTimeMillis(cursor.timeMillis())
                .setLastInRevision(true)
                .setResumeToken(token(cursor.revision()))
                .build();
        send(sink, mark, nowNanos);
    }

    private void send(WatchSink sink, WatchResponse message, long nowNanos) {
        sentNanos = nowNanos;
        sentRevision = message.getRevision();
        sink.send(message);
    }

    private String token(long revision) {
        return new ResumeToken(historyId, revision).encode();
    }

    private Turn end(WatchSink sink, Refused why) {
        ended = true;
        current = null;
        fetched.clear();
        sink.end(why);
        return Turn.ENDED;
    }

    private Refused compacted() {
        return new Refused(Refused.detail(
                        ErrorCode.ERROR_CODE_COMPACTED,
                        (listing() ? "initialList: of revision " : "fromRevision: ") + cursor.revision()
                                + " (expected: " + feed.oldest()
                                + " or later; list again, then watch from the list's revision)")
                .setOldestRevision(feed.oldest())
                .build());
    }

    private Refused cut() {
        String token = token(cursor.revision());
        return new Refused(Refused.detail(
                        ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                        "watch: read up to revision " + cursor.revision() + ", "
                                + feed.newest().revision()
                                + " is applied (expected: a faster reader; go on with resume token " + token + ")")
                .setResumeToken(token)
                .setOldestRevision(feed.oldest())
                .build());
    }
}
