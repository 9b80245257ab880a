package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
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
import java.util.stream.Stream;

/**
 * Moves a running elastic gang whose broken slice cannot leave it, as when the other tasks meet in that slice. That restarts the gang,
 * so it must save its state and get all its slices back. Not thread-safe.
 */
record BrokenGangMove(UsageTracker tracker, DefaultScheduler scheduler) {

    static boolean isDue(ClusterState state, JobEntry entry, ClusterTime now) {
        Job job = entry.job();
        return InPlaceRestart.isEnabled(job.getSpec())
                && !job.getSpec().getNoRequeue()
                && !job.hasReplicaOf()
                && BrokenSlices.overdue(state, entry, now.millis()).stream().anyMatch(slice -> !slice.canLeave());
    }

    Optional<GangPlacement> place(JobEntry entry, OpenNodes open, NodeSignals signals) {
        ClusterState state = tracker.state();
        List<Allocation> held = JobFacts.allocations(state, entry);
        List<Allocation> tasks =
                held.stream().filter(one -> !AllocationStates.isSpare(one)).toList();
        long whole = entry.job().getSpec().getGroupsList().stream()
                .mapToInt(group -> JobFacts.tasksOf(group, tasks))
                .sum();
        if (whole == tasks.size()
                || entry.count(TaskState.TASK_STATE_SUCCEEDED) > 0
                || !held.stream()
                        .allMatch(one -> state.node(one.getNode()).orElseThrow().ready())) {
            return Optional.empty();
        }
        TenantUsage usage = tracker.usage().overlay();
        QuotaAccounts accounts = tracker.rules().accounts(entry.job());
        usage.add(accounts, tracker.held(held), -1, 0);
        return Stream.of(open.windowsAhead(entry.job()), List.<Window>of())
                .distinct()
                .flatMap(avoided -> {
                    scheduler.show(PlacementViews.without(state, signals, entry));
                    return open
                            .placeOutside(avoided, scheduler, Claimant.moving(tracker, entry.job()), usage.overlay())
                            .placement()
                            .stream();
                })
                .filter(placed -> placed.getPlacementsList().stream()
                                .filter(one -> entry.task(one.getGroup(), one.getIndex())
                                        .isPresent())
                                .count()
                        >= whole)
                .findFirst()
                .map(placed -> placed.toBuilder()
                        .setMove("a slice has lost a task")
                        .addAllEvictions(JobFacts.evictions(tasks, ""))
                        .build());
    }
}
