package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.JobFilter;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.search.JobSearch;
import java.util.List;

/** Says what the records of history have about a window of time. It reads the store, so it is not for the leader loop. */
public final class RecordWindows {
    private RecordWindows() {}

    /** Searches the live and finished jobs of a window, newest first. */
    public static JobSearch jobsOf(StateView view, String tenant, long startMillis, long endMillis, String before) {
        JobFilter filter = JobFilter.newBuilder()
                .setTenant(tenant)
                .setStartMillis(startMillis)
                .setEndMillis(endMillis)
                .build();
        return new JobSearch(view, filter, List.of(), JobSearch.Scope.ALL, Order.NEWEST_FIRST, before);
    }

    /** Without marks, deleted history is outside the window only if it went for its age, and older history than the window is left. */
    public static boolean mayBeIncomplete(StateView view, long startMillis, long endMillis, long nowMillis) {
        ClusterMeta meta = view.state().meta();
        if (meta.getFeatureLevel() >= FeatureLevels.USAGE_SUMS) {
            long purged = meta.getHistoryMarks().getPurgedMillis();
            return purged != 0
                    && startMillis <= purged
                    && endMillis >= meta.getHistoryMarks().getPurgedFromMillis();
        }
        HistoryLimits limits = meta.getHistoryLimits();
        return meta.getHistoryDeletions() > 0
                && (limits.getBytes() > 0
                        || startMillis < nowMillis - limits.getAgeMillis()
                        || view.history().records().jobsAfter("", 1).records().stream()
                                .noneMatch(oldest -> oldest.endedMillis() != 0 && oldest.endedMillis() < startMillis));
    }

    /** Returns the time with which new sums begin. */
    public static long firstMillis(StateView view, long nowMillis) {
        return Math.max(view.history().records().firstMillis(nowMillis), nowMillis - AllocationUsages.HELD_MILLIS_MAX);
    }

    public static boolean hasCapacityChangedSince(StateView view, long millis) {
        long[] lastMillis = {Long.MIN_VALUE};
        view.history().visitCapacityChanges(last -> {
            lastMillis[0] = last.getTimeMillis();
            return false;
        });
        return lastMillis[0] >= millis;
    }
}
