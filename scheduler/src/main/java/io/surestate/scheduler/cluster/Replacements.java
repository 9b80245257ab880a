package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.pending.SuspectNodes;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Places the missing tasks of gangs that restart in place. They come before the queue, since their other nodes are idle
 * meanwhile, and yield only to the backfill reservation of a job with a higher priority. If a task's domain has no room
 * for it, the tasks that must share that domain move with it. Not thread-safe.
 */
final class Replacements {
    private final UsageTracker tracker;
    private final DefaultScheduler scheduler;
    private final PlanBackoff backoff;
    private long wakeAt = Long.MAX_VALUE;

    Replacements(UsageTracker tracker, DefaultScheduler scheduler, PlanBackoff backoff) {
        this.tracker = tracker;
        this.scheduler = scheduler;
        this.backoff = backoff;
    }

    /** Returns the timestamp at which to call {@link #place} again even if nothing changes. */
    long wakeAt() {
        return wakeAt;
    }

    /**
     * Places the replacements of at most one gang, since each gang needs a view without its own suspect nominations.
     */
    List<GangPlacement> place(Phase.Input input) {
        ReservationCalendar calendar = input.calendar();
        ClusterState state = tracker.state();
        wakeAt = Long.MAX_VALUE;
        for (PendingJob next : state.growing()) {
            JobEntry entry = state.job(next.uid()).orElseThrow();
            if (!entry.wantsReplacements()) {
                continue;
            }
            long due = backoff.untilMillis(next.uid()) + state.meta().getWallOffsetMillis();
            if (due > calendar.now()) {
                wakeAt = Math.min(wakeAt, due);
                continue;
            }
            Optional<GangPlacement> placed = JobFailure.attribute(
                    entry.job(), () -> place(entry.job(), scope(entry, calendar, input.head()), input.signals()));
            if (placed.isPresent()) {
                return List.of(placed.get());
            }
        }
        return List.of();
    }

    private NodeScope scope(JobEntry entry, ReservationCalendar calendar, Optional<BackfillReservation> head) {
        Job job = entry.job();
        Optional<BackfillReservation> binding = head.filter(
                other -> other.job().getSpec().getPriority() > job.getSpec().getPriority());
        return OpenNodes.forGrowth(tracker, entry, JobFacts.limit(job), calendar, binding);
    }

    private Optional<GangPlacement> place(Job job, NodeScope scope, NodeSignals signals) {
        ClusterState state = tracker.state();
        List<Allocation> nominated = List.copyOf(state.nominatedFor(job.getUid()));
        List<Allocation> suspect = nominated.stream()
                .filter(one -> InPlaceRestart.isSuspect(job, one))
                .toList();
        List<Allocation> kept = without(nominated, suspect);
        Optional<GangPlacement> placed =
                placeIn(PlacementViews.of(state, signals, Reserved.NOTHING), job, kept, suspect, scope);
        if (placed.isEmpty() && !suspect.isEmpty()) {
            // Its suspect nominations may hold the last of a budget, a fabric pool or a licence.
            placed = placeIn(viewWithout(suspect), job, kept, suspect, scope);
        }
        if (state.meta().getFeatureLevel() < FeatureLevels.MOVED_SLICES) {
            return placed;
        }
        List<Allocation> held = Stream.concat(kept.stream(), state.sparesOf(job.getUid()).stream())
                .toList();
        for (List<Allocation> moving : new MissingTasks(job.getSpec(), kept, placed).moves(held)) {
            Optional<GangPlacement> moved = move(
                    job,
                    without(kept, moving),
                    Stream.concat(moving.stream(), suspect.stream()).toList(),
                    scope);
            if (moved.isPresent()) {
                return moved;
            }
        }
        return placed;
    }

    /** Gives up allocations only for a placement that completes the gang. */
    private Optional<GangPlacement> move(Job job, List<Allocation> kept, List<Allocation> givenUp, NodeScope scope) {
        return placeIn(viewWithout(givenUp), job, kept, givenUp, scope)
                .filter(gang -> new MissingTasks(job.getSpec(), kept, Optional.of(gang)).isEmpty())
                .map(gang -> gang.toBuilder()
                        .addAllEvictions(JobFacts.evictions(givenUp, ""))
                        .build());
    }

    private Optional<GangPlacement> placeIn(
            PlacementView view, Job job, List<Allocation> kept, List<Allocation> givenUp, NodeScope scope) {
        TenantUsage usage = tracker.usage().overlay();
        QuotaAccounts accounts = tracker.rules().accounts(job);
        usage.add(accounts, tracker.held(givenUp), -1, 0);
        scheduler.show(view);
        return new QuotaPlacer(scheduler, tracker)
                .place(gang(job, kept), accounts, usage, scope)
                .placement();
    }

    private PlacementView viewWithout(List<Allocation> givenUp) {
        return new FutureViews(tracker.state(), List.of(), true).after(givenUp);
    }

    private static List<Allocation> without(List<Allocation> all, List<Allocation> some) {
        Set<String> ids = some.stream().map(Allocation::getId).collect(Collectors.toCollection(TreeSet::new));
        return all.stream().filter(one -> !ids.contains(one.getId())).toList();
    }

    /** Describes the gang at its minimum size. Further tasks and spares join once it runs. */
    private PendingGang gang(Job job, List<Allocation> kept) {
        Set<String> excluded = new TreeSet<>(SuspectNodes.forGrowth(job));
        excluded.addAll(job.getStatus().getRestart().getSuspectNodesList());
        List<JobSpec> variants = tracker.state().accelerators().alternatives(job.getSpec());
        return new PendingGang(
                        job.getUid(),
                        job.getGeneration(),
                        job.getStatus().getAttempt(),
                        variants.stream()
                                .filter(variant ->
                                        variants.size() == 1 || kept.stream().allMatch(one -> isOf(variant, one)))
                                .toList(),
                        kept.stream()
                                .map(one -> new PendingGang.Joined(
                                        one.getTask().getGroup(), one.getTask().getIndex(), one.getNode()))
                                .toList(),
                        true,
                        new AvoidedNodes(
                                excluded,
                                List.of(),
                                JobGrant.of(tracker.state(), job).oversized(),
                                tracker.hungPaths().filterFor(job)))
                .smallest();
    }

    /**
     * Returns whether an allocation has the devices that this alternative asks for, so that the gang does not mix
     * models.
     */
    private boolean isOf(JobSpec variant, Allocation kept) {
        Set<Integer> ordinals = kept.getClaim().getDevicesList().stream()
                .map(DeviceShare::getOrdinal)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> models = tracker.spec(kept.getNode()).getDevicesList().stream()
                .filter(device -> ordinals.contains(device.getOrdinal()))
                .map(Device::getModel)
                .collect(Collectors.toCollection(TreeSet::new));
        return variant.getGroupsList().stream()
                .filter(group -> group.getName().equals(kept.getTask().getGroup()))
                .flatMap(group -> group.getResources().getDevicesList().stream())
                .allMatch(request -> request.getModel().isEmpty() || models.contains(request.getModel()));
    }
}
