package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.JobFilter;
import io.surestate.statemachine.StateView;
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

    /** Returns whether records of a window may have been deleted. */
    public static boolean mayBeIncomplete(StateView view, long startMillis, long endMillis) {
        HistoryMarks marks = view.state().meta().getHistoryMarks();
        return marks.getPurgedMillis() != 0
                && startMillis <= marks.getPurgedMillis()
                && endMillis >= marks.getPurgedFromMillis();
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
