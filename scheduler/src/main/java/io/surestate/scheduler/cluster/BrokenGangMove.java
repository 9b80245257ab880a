package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.job.BrokenSlices;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.List;
import java.util.Optional;

/**
 * Moves a running elastic gang whose broken slice cannot leave it, as when the other tasks meet in that slice. That restarts the gang,
 * so it must save its state and get all its slices back. Not thread-safe.
 */
record BrokenGangMove(UsageTracker tracker, DefaultScheduler scheduler) {

    static boolean isDue(ClusterState state, JobEntry entry, long clusterMillis) {
        Job job = entry.job();
        return InPlaceRestart.isEnabled(job.getSpec())
                && !job.getSpec().getNoRequeue()
                && !job.hasReplicaOf()
                && BrokenSlices.overdue(state, entry, clusterMillis).stream().anyMatch(slice -> !slice.canLeave());
    }

    Optional<GangPlacement> place(JobEntry entry, OpenNodes open, NodeSignals signals) {
        ClusterState state = tracker.state();
        List<Allocation> held = JobFacts.allocations(state, entry);
        List<Allocation> tasks =
                held.stream().filter(one -> !AllocationStates.isSpare(one)).toList();
        long whole = tasksOfWholeSlices(entry, tasks);
        if (whole == tasks.size()
                || entry.count(TaskState.TASK_STATE_SUCCEEDED) > 0
                || !held.stream()
                        .allMatch(one -> state.node(one.getNode()).orElseThrow().ready())) {
            return Optional.empty();
        }
        TenantUsage usage = tracker.usage().overlay();
        QuotaAccounts accounts = tracker.rules().accounts(entry.job());
        usage.add(accounts, tracker.held(held), -1, 0);
        scheduler.show(PlacementViews.without(state, signals, PlacementView.Reserved.NOTHING, entry));
        return open.place(scheduler, Claimant.moving(tracker, entry.job()), usage)
                .placement()
                .filter(placed -> placed.getPlacementsList().stream()
                                .filter(one -> entry.task(one.getGroup(), one.getIndex())
                                        .isPresent())
                                .count()
                        >= whole)
                .map(placed -> placed.toBuilder()
                        .setMove("a slice has lost a task")
                        .addAllEvictions(JobFacts.evictions(tasks, ""))
                        .build());
    }

    /** Counts the tasks that the gang would have if its slices were complete. */
    private static long tasksOfWholeSlices(JobEntry entry, List<Allocation> tasks) {
        long whole = 0;
        for (TaskGroup group : entry.job().getSpec().getGroupsList()) {
            int size = Math.max(1, group.getTopology().getSliceTasks());
            whole += size
                    * tasks.stream()
                            .map(Allocation::getTask)
                            .filter(task -> task.getGroup().equals(group.getName()))
                            .map(task -> task.getIndex() / size)
                            .distinct()
                            .count();
        }
        return whole;
    }
}
