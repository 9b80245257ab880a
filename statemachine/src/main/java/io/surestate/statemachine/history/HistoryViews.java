package io.surestate.statemachine.history;

import io.surestate.api.limits.ApiLimits;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.store.StateStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Gives each view a history from which later deletions take nothing, so that no reader finds half a job, or sums up records of
 * which some go meanwhile. A snapshot keeps deleted rows on disk, so it is released once its views are no longer read. Only the apply
 * thread calls it, and times are cluster time.
 */
public final class HistoryViews {
    /** A snapshot that nobody has used for this time is released. It is longer than a list may pause between two pages. */
    static final long IDLE_MILLIS = ApiLimits.PINNED_VIEW_MILLIS_MAX + 10_000;

    static final long AGE_MILLIS_MAX = 3_600_000;
    static final int SNAPSHOTS_MAX = 1_024;

    private final StateStore store;
    private final HistoryIndex index;

    /** The one that was checked longest ago comes first. */
    private final Deque<Frozen> frozen = new ArrayDeque<>();

    private RowGeneration present;

    private record Frozen(RowGeneration rows, long sinceMillis, long checkedMillis) {}

    public HistoryViews(StateStore store, HistoryIndex index) {
        this.store = store;
        this.index = index;
        this.present = new RowGeneration(store);
    }

    /** Returns the history of the state whose rows were written last. */
    public HistoryReader of(ClusterState state) {
        return new StoredHistory(
                present,
                index.jobs(),
                index.allocations(),
                state.revision(),
                uid -> state.job(uid).isPresent());
    }

    /** Prepares for an entry whose changes are not in the store yet. */
    public void beforeWrite(List<Change> changes, long nowMillis) {
        if (changes.stream().anyMatch(Change.HistoryDeleted.class::isInstance)) {
            present.freeze();
            frozen.add(new Frozen(present, nowMillis, nowMillis));
            present = new RowGeneration(store);
        }
        for (int left = frozen.size();
                left > 0
                        && (frozen.size() > SNAPSHOTS_MAX
                                || nowMillis - frozen.element().checkedMillis() >= IDLE_MILLIS);
                left--) {
            Frozen oldest = frozen.remove();
            boolean wanted = oldest.rows().takeUse() && nowMillis - oldest.sinceMillis() < AGE_MILLIS_MAX;
            if (wanted || !oldest.rows().tryRelease()) {
                frozen.add(new Frozen(oldest.rows(), oldest.sinceMillis(), nowMillis));
            }
        }
    }
}
