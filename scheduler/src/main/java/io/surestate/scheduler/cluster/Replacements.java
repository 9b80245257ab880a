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
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.SuspectNodes;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Places the missing tasks of gangs that restart in place. They come before the queue, since their other nodes are idle meanwhile,
 * and yield only to the backfill reservation of a job with a higher priority. Not thread-safe.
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
    List<GangPlacement> place(ReservationCalendar calendar, Optional<BackfillReservation> head, NodeSignals signals) {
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
            Optional<GangPlacement> placed = place(entry.job(), scope(entry, calendar, head), signals);
            if (placed.isPresent()) {
                return List.of(placed.get());
            }
        }
        return List.of();
    }

    private NodeScope scope(JobEntry entry, ReservationCalendar calendar, Optional<BackfillReservation> head) {
        Job job = entry.job();
        NodeScope open = NodeScope.outside(calendar.closedTo(tracker.tree().path(job.getTenant()), JobFacts.limit(job)))
                .without(head.filter(other -> other.job().getSpec().getPriority()
                                > job.getSpec().getPriority())
                        .map(BackfillReservation::reserved)
                        .orElse(Reserved.NOTHING));
        return tracker.imex().narrowForGrowth(tracker.state(), entry, open);
    }

    private Optional<GangPlacement> place(Job job, NodeScope scope, NodeSignals signals) {
        ClusterState state = tracker.state();
        List<Allocation> kept = new ArrayList<>();
        List<Allocation> suspect = new ArrayList<>();
        state.nominatedFor(job.getUid()).forEach(one -> (InPlaceRestart.isSuspect(job, one) ? suspect : kept).add(one));
        TenantUsage usage = tracker.usage().overlay();
        QuotaAccounts accounts = tracker.rules().accounts(job);
        usage.add(accounts, tracker.held(suspect), -1, 0);
        PendingGang gang = gang(job, kept);
        QuotaPlacer placer = new QuotaPlacer(scheduler, tracker);
        scheduler.show(PlacementViews.of(state, signals, Reserved.NOTHING));
        Optional<GangPlacement> placed =
                placer.place(gang, accounts, usage, scope).placement();
        if (placed.isPresent() || suspect.isEmpty()) {
            return placed;
        }
        // Its suspect nominations may hold the last of a budget, a fabric pool or a licence.
        scheduler.show(new FutureViews(state, List.of(), true).after(suspect));
        return placer.place(gang, accounts, usage, scope).placement();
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
