package io.surestate.scheduler.view;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.JobSpec;
import java.util.List;

/**
 * Follows whether the free cores, memory and devices could hold a job: in total, and node by node for the tasks of each group. A job
 * that they cannot hold fits in no search. Not thread-safe.
 */
final class TaskRoom {

    private final Totals wanted;
    private final List<Totals> task;
    private final long[] missing;
    private Totals free = Totals.NOTHING;

    TaskRoom(JobSpec spec) {
        wanted = Totals.of(spec);
        task = spec.getGroupsList().stream().map(group -> Totals.of(group, 1)).toList();
        missing = spec.getGroupsList().stream().mapToLong(GroupSize::min).toArray();
    }

    /** Adds an amount to what a node had free. */
    void add(Totals before, Totals more) {
        free = free.plus(more);
        Totals after = before.plus(more);
        for (int group = 0; group < missing.length; group++) {
            missing[group] -= after.times(task.get(group)) - before.times(task.get(group));
        }
    }

    boolean suffices() {
        boolean enough = free.covers(wanted);
        for (int group = 0; enough && group < missing.length; group++) {
            enough = missing[group] <= 0 || task.get(group).equals(Totals.NOTHING);
        }
        return enough;
    }
}
