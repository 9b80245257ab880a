package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.pending.LimitedRequest;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.statemachine.job.BrokenSlices;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes the rest of a broken slice from its elastic gang, if the slice fits elsewhere or a queued job can start on its nodes. Until
 * then the gang keeps those tasks. Not thread-safe.
 */
final class BrokenSliceRelease {
    /** This many jobs of each tenant and priority are looked at, and this many different requests are tried. */
    private static final int CANDIDATES_MAX = 32;

    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final DefaultScheduler scheduler;

    /** Holds what is left of a slice. */
    private record Rest(JobEntry gang, BrokenSlices.Slice slice, List<Allocation> allocations) {}

    BrokenSliceRelease(UsageTracker tracker, PendingJobs pending) {
        this.tracker = tracker;
        this.pending = pending;
        this.scheduler = tracker.probing();
    }

    /** Releases a slice of this gang that could then join again whole. */
    List<GangPlacement> toMove(JobEntry gang, OpenNodes open) {
        long timestamp = open.calendar().now();
        if (gang.count(TaskState.TASK_STATE_STOPPING) > 0) {
            // A slice that is leaving has the first claim on what is free.
            return List.of();
        }
        for (Rest rest : rests(gang, open.now())) {
            Claimant all = Claimant.growing(tracker, gang, timestamp);
            Claimant without = all.asking(
                    all.gang()
                            .withJoined(all.gang().joined().stream()
                                    .filter(task -> !rest.slice().has(task.group(), task.index()))
                                    .toList()),
                    0);
            TaskGroup group = rest.slice().group();
            TenantUsage others = tracker.usage().overlay();
            others.add(
                    gang.job().getTenant(),
                    tracker.held(rest.allocations()).amounts().times(-1));
            Quantities slice = tracker.meter()
                    .perTask(group.getResources())
                    .times(group.getTopology().getSliceTasks());
            // Within its guarantee, the slice joins again whatever is reserved for other tenants.
            int level = new GuaranteedQuota(tracker, others).level(gang.job(), slice);
            long placed = place(
                            views(open),
                            List.of(rest),
                            without,
                            level > 0 ? open.forPreemptionBy(gang.job(), level) : open)
                    .filter(task ->
                            task.getGroup().equals(group.getName()) && !GroupSize.isSpare(group, task.getIndex()))
                    .count();
            if (placed >= group.getTopology().getSliceTasks()) {
                return release(rest);
            }
        }
        return List.of();
    }

    /** Releases a slice whose nodes a queued job needs to start. */
    List<GangPlacement> forQueuedJob(OpenNodes open) {
        ClusterState state = tracker.state();
        List<Rest> rests = pending.size() == 0
                ? List.of()
                : state.growing().stream()
                        .flatMap(growing -> state.job(growing.uid()).stream())
                        .filter(gang -> JobFacts.isOwn(gang.job()))
                        .flatMap(gang -> rests(gang, open.now()).stream())
                        .toList();
        if (rests.isEmpty()) {
            return List.of();
        }
        FutureViews views = views(open);
        for (PendingJobs.Entry job : candidates(open.calendar().now())) {
            Claimant whole = Claimant.starting(tracker, job);
            Claimant request = whole.asking(whole.gang().smallest(), 0);
            Set<String> nodes = JobFailure.attribute(job.job(), () -> place(views, rests, request, open))
                    .map(Placement::getNode)
                    .collect(Collectors.toCollection(TreeSet::new));
            List<Rest> wanted = rests.stream()
                    .filter(rest -> rest.allocations().stream().anyMatch(one -> nodes.contains(one.getNode())))
                    .toList();
            // A job that fits once other tasks have stopped needs no further nodes.
            if (!wanted.isEmpty()
                    && place(views, List.of(), request, open).findAny().isEmpty()) {
                return release(wanted.get(0));
            }
        }
        return List.of();
    }

    private List<PendingJobs.Entry> candidates(long timestamp) {
        Map<LimitedRequest, PendingJobs.Entry> firstOfClass = new LinkedHashMap<>();
        pending.queue().firstOf(tenant -> true, CANDIDATES_MAX, timestamp).stream()
                .map(pending::of)
                .forEach(job -> firstOfClass.putIfAbsent(job.limited(), job));
        return firstOfClass.values().stream().limit(CANDIDATES_MAX).toList();
    }

    private List<Rest> rests(JobEntry gang, ClusterTime now) {
        ClusterState state = tracker.state();
        return BrokenSlices.overdue(state, gang, now.millis()).stream()
                .filter(BrokenSlices.Slice::canLeave)
                .map(slice -> new Rest(
                        gang,
                        slice,
                        JobFacts.allocations(state, gang).stream()
                                .filter(one -> slice.has(
                                        one.getTask().getGroup(), one.getTask().getIndex()))
                                .toList()))
                .toList();
    }

    private FutureViews views(OpenNodes open) {
        return new FutureViews(tracker.state(), tracker.overdue(open.calendar().now()), true);
    }

    private Stream<Placement> place(FutureViews views, List<Rest> gone, Claimant request, OpenNodes open) {
        TenantUsage usage = tracker.usage().overlay();
        gone.forEach(rest ->
                usage.add(tracker.rules().accounts(rest.gang().job()), tracker.held(rest.allocations()), -1, 0));
        scheduler.show(views.after(
                gone.stream().flatMap(rest -> rest.allocations().stream()).toList()));
        return open.place(scheduler, request, usage).placement().stream()
                .flatMap(placed -> placed.getPlacementsList().stream());
    }

    /** Releases one slice. That changes its gang's generation, so each further one needs another plan. */
    private static List<GangPlacement> release(Rest rest) {
        Job job = rest.gang().job();
        List<Allocation> spares =
                rest.allocations().stream().filter(AllocationStates::isSpare).toList();
        List<Allocation> tasks = rest.allocations().stream()
                .filter(one -> !AllocationStates.isSpare(one))
                .toList();
        GangPlacement leave = GangPlacement.newBuilder()
                .setJobUid(job.getUid())
                .setGeneration(job.getGeneration())
                .setAttempt(job.getStatus().getAttempt())
                .setMove(BrokenSlices.REASON)
                .addAllEvictions(JobFacts.evictions(tasks, ""))
                .build();
        return spares.isEmpty()
                ? List.of(leave)
                : List.of(
                        leave,
                        GangPlacement.newBuilder()
                                .addAllEvictions(JobFacts.evictions(spares, "its slice has left"))
                                .build());
    }
}
