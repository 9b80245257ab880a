package io.surestate.server.subsystem.scheduling;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.PublishedQueue;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/** Places a running gang anew, on what {@link OpenNodes} leaves to it. It works beside the queue, on another thread. Not thread-safe. */
final class MigrationPlacer {
    private final UsageTracker tracker = new UsageTracker(new DecayedUsage(1));
    private final DefaultScheduler scheduler = DefaultScheduler.probing();

    /** Has the placements of the gang's next attempt, or else says why there are none. */
    record Result(List<Placement> placements, String reason) {}

    /**
     * Finds the nodes of the gang's next attempt.
     *
     * @param queue is empty until the leader has loaded it
     * @param view offers the nodes of this state as if the gang had ended
     */
    Result place(
            ClusterState state,
            long clusterMillis,
            Optional<PublishedQueue> queue,
            PlacementView view,
            JobEntry entry) {
        long now = new ClusterTime(clusterMillis).timestamp(state);
        tracker.follow(state, now);
        tracker.setPreallocated(queue.map(PublishedQueue::preallocated).orElse(List.of()));
        // The gang has its quota already, so it leaves none to queued jobs.
        OpenNodes open = OpenNodes.at(tracker, now)
                .withReservations(queue.map(PublishedQueue::reservations).orElse(BackfillReservations.NONE));
        scheduler.show(view);
        List<Window> ahead = open.windowsAhead(entry.job());
        Result outside = placeOutside(ahead, open, entry);
        return ahead.isEmpty() || !outside.placements().isEmpty() ? outside : placeOutside(List.of(), open, entry);
    }

    private Result placeOutside(List<Window> avoided, OpenNodes open, JobEntry entry) {
        List<Allocation> held = JobFacts.allocations(tracker.state(), entry);
        Claimant claimant = Claimant.migrating(tracker, entry.job());
        NodeScope scope = open.scopeOutside(avoided, claimant);
        TenantUsage others = tracker.usage().overlay();
        others.add(claimant.accounts(), tracker.held(held), -1, 0);
        Optional<GangPlacement> placed = others.violation(claimant.accounts(), tracker.held(held), 0)
                        .isEmpty()
                ? open.placeOutside(avoided, scheduler, claimant, others).placement()
                : Optional.empty();
        if (placed.isEmpty() && QuotaPlacer.isLimited(claimant.accounts(), others)) {
            // A quota never blocks a migration, so the gang may take along the tasks that it has.
            placed = scheduler.take(
                    Claimant.migrating(tracker, limitedTo(held, entry.job())).gang(), scope);
        }
        return placed.map(gang -> new Result(gang.getPlacementsList(), ""))
                .orElseGet(() -> new Result(List.of(), misfit(claimant, scope)));
    }

    private static Job limitedTo(List<Allocation> held, Job job) {
        Job.Builder limited = job.toBuilder();
        for (TaskGroup.Builder group : limited.getSpecBuilder().getGroupsBuilderList()) {
            int tasks = Math.max(GroupSize.min(group.build()), JobFacts.tasksOf(group.build(), held));
            group.setTargetCount(Math.min(tasks, GroupSize.target(group.build())));
        }
        return limited.build();
    }

    private String misfit(Claimant claimant, NodeScope scope) {
        NamedChannelFilter named = claimant.gang().avoided().channel();
        if (named.ifActive().isPresent()
                && scheduler.probe(claimant.gang(), scope).isEmpty()
                && !scheduler.probe(claimant.gang().ignoringChannel(), scope).isEmpty()) {
            return named.reason();
        }
        FileSystemFilter files = claimant.gang().avoided().files();
        if (files.ifActive().isPresent()
                && !scheduler
                        .probe(claimant.gang().ignoringFileSystems(), scope)
                        .isEmpty()
                && scheduler.probe(claimant.gang(), scope).isEmpty()) {
            return files.reason();
        }
        boolean lacksChannel = !scheduler.probe(claimant.gang(), NodeScope.ALL).isEmpty()
                && scheduler
                        .probe(
                                claimant.gang(),
                                tracker.imex()
                                        .narrowForGrowth(
                                                tracker.state(),
                                                tracker.state()
                                                        .job(claimant.job().getUid())
                                                        .orElseThrow(),
                                                NodeScope.ALL))
                        .isEmpty();
        return lacksChannel ? "the free nodes have no IMEX channel for it" : scheduler.reason(claimant.gang(), scope);
    }
}
