package io.surestate.server.subsystem.watch;

import io.surestate.api.limits.WatchLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;

/**
 * A buffer of recent revisions shared by all watchers, bounded in count and bytes. Each watcher has its own cursor; one
 * that falls behind the oldest revision gets an error. Written by the apply thread, read by any.
 */
public final class WatchFeed implements ApplyListeners {
    private final NavigableMap<Long, Kept> kept = new ConcurrentSkipListMap<>();
    private volatile Runnable listener = () -> {};
    private volatile BooleanSupplier hasWatchers = () -> false;
    private final Window whole;
    /** Most of the buffer; a cursor outside it is about to be compacted. */
    private final Window safe;
    /** Everything up to here is gone; moved before anything is removed. */
    private volatile long forgotten;

    private volatile long edge;
    private volatile Mark newest = new Mark(0, 0);

    /**
     * A revision and its cluster time.
     *
     * @param timeMillis 0 = no longer known
     * @param wallOffsetMillis as of the revision; only marks that are sent with events need it
     */
    record Mark(long revision, long timeMillis, long wallOffsetMillis) {
        Mark(long revision, long timeMillis) {
            this(revision, timeMillis, 0);
        }

        static Mark of(StateView view) {
            ClusterMeta meta = view.state().meta();
            return new Mark(view.revision(), meta.getTimeMillis(), meta.getWallOffsetMillis());
        }

        /** The mark of the entry that follows this one. */
        Mark next(AppliedEntry entry) {
            long offset = wallOffsetMillis;
            for (Change change : entry.changes()) {
                if (change instanceof Change.MetaPut put) {
                    offset = put.meta().getWallOffsetMillis();
                }
            }
            return new Mark(entry.revision(), entry.timeMillis(), offset);
        }
    }

    /** An entry with the bytes of its changes. */
    private record Kept(AppliedEntry entry, long bytes, Mark mark) {}

    public WatchFeed(long bytesMax) {
        this(WatchLimits.WATCH_REVISIONS_KEPT, WatchLimits.WATCH_CHANGES_KEPT, bytesMax);
    }

    WatchFeed(int revisionsMax, int changesMax, long bytesMax) {
        whole = new Window(revisionsMax, changesMax, bytesMax);
        safe = new Window(revisionsMax - revisionsMax / 4, changesMax - changesMax / 4, bytesMax - bytesMax / 4);
    }

    /** Counts what lies between a moving start and the newest revision. Apply thread only. */
    private static final class Window {
        private final int revisionsMax;
        private final int changesMax;
        private final long bytesMax;
        private int revisions;
        private long changes;
        private long bytes;

        Window(int revisionsMax, int changesMax, long bytesMax) {
            this.revisionsMax = revisionsMax;
            this.changesMax = changesMax;
            this.bytesMax = bytesMax;
        }

        void add(Kept one) {
            revisions++;
            changes += one.entry().changes().size();
            bytes += one.bytes();
        }

        void drop(Kept one) {
            revisions--;
            changes -= one.entry().changes().size();
            bytes -= one.bytes();
        }

        boolean tooWide() {
            return revisions > revisionsMax || changes > changesMax || bytes > bytesMax;
        }

        void clear() {
            revisions = 0;
            changes = 0;
            bytes = 0;
        }
    }

    @Override
    public void applied(List<AppliedEntry> entries) {
        for (AppliedEntry entry : entries) {
            Kept added = new Kept(entry, ChangeBytes.of(entry.changes()), newest.next(entry));
            kept.put(entry.revision(), added);
            whole.add(added);
            safe.add(added);
            newest = added.mark();
        }
        while (safe.tooWide()) {
            Kept oldest = kept.higherEntry(edge).getValue();
            safe.drop(oldest);
            edge = oldest.entry().revision();
        }
        while (whole.tooWide()) {
            Kept oldest = kept.firstEntry().getValue();
            forgotten = oldest.entry().revision();
            kept.remove(forgotten);
            whole.drop(oldest);
        }
        listener.run();
    }

    @Override
    public void restored(StateView view) {
        forgotten = view.revision();
        edge = view.revision();
        newest = Mark.of(view);
        kept.clear();
        whole.clear();
        safe.clear();
        listener.run();
    }

    /** The listener is called after each applied batch, on the apply thread, and must not block. */
    void subscribe(Runnable listener, BooleanSupplier hasWatchers) {
        this.listener = listener;
        this.hasWatchers = hasWatchers;
    }

    public boolean isWatched() {
        return hasWatchers.getAsBoolean();
    }

    Mark newest() {
        return newest;
    }

    /** A revision with its time, if that is still here. */
    Mark markOf(long revision) {
        Mark last = newest;
        if (last.revision() == revision) {
            return last;
        }
        Kept found = kept.get(revision);
        return found == null ? new Mark(revision, 0) : found.mark();
    }

    /** The oldest revision after which everything is still here. */
    long oldest() {
        return forgotten;
    }

    /** At or after {@link #oldest}; a cursor before it is about to be compacted. */
    long edge() {
        return edge;
    }

    /** Up to that many entries after a revision, ascending; empty = some of what is asked for is no longer kept. */
    public Optional<List<AppliedEntry>> after(long revision, int limit) {
        List<AppliedEntry> found = kept.tailMap(revision, false).values().stream()
                .limit(limit)
                .map(Kept::entry)
                .toList();
        return revision < forgotten ? Optional.empty() : Optional.of(found);
    }
}
