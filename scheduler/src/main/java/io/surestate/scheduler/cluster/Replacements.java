package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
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
 * meanwhile. If a task's domain has no room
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
            Optional<GangPlacement> placed =
                    JobFailure.attribute(entry.job(), () -> place(entry.job(), input.open(), input.signals()));
            if (placed.isPresent()) {
                return List.of(placed.get());
            }
        }
        return List.of();
    }

    private Optional<GangPlacement> place(Job job, OpenNodes open, NodeSignals signals) {
        ClusterState state = tracker.state();
        List<Allocation> nominated = List.copyOf(state.nominatedFor(job.getUid()));
        List<Allocation> suspect = nominated.stream()
                .filter(one -> InPlaceRestart.isSuspect(job, one))
                .toList();
        List<Allocation> kept = without(nominated, suspect);
        Optional<GangPlacement> placed =
                placeIn(PlacementViews.of(state, signals, Reserved.NOTHING), job, kept, suspect, open);
        if (placed.isEmpty() && !suspect.isEmpty()) {
            // Its suspect nominations may hold the last of a budget, a fabric pool or a licence.
            placed = placeIn(viewWithout(suspect), job, kept, suspect, open);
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
                    open);
            if (moved.isPresent()) {
                return moved;
            }
        }
        return placed;
    }

    /** Gives up allocations only for a placement that completes the gang. */
    private Optional<GangPlacement> move(Job job, List<Allocation> kept, List<Allocation> givenUp, OpenNodes open) {
        return placeIn(viewWithout(givenUp), job, kept, givenUp, open)
                .filter(gang -> new MissingTasks(job.getSpec(), kept, Optional.of(gang)).isEmpty())
                .map(gang -> gang.toBuilder()
                        .addAllEvictions(JobFacts.evictions(givenUp, ""))
                        .build());
    }

    private Optional<GangPlacement> placeIn(
            PlacementView view, Job job, List<Allocation> kept, List<Allocation> givenUp, OpenNodes open) {
        TenantUsage usage = tracker.usage().overlay();
        QuotaAccounts accounts = tracker.rules().accounts(job);
        usage.add(accounts, tracker.held(givenUp), -1, 0);
        scheduler.show(view);
        return open.place(scheduler, Claimant.replacing(tracker, job, kept), usage)
                .placement();
    }

    private PlacementView viewWithout(List<Allocation> givenUp) {
        return new FutureViews(tracker.state(), List.of(), true).after(givenUp);
    }

    private static List<Allocation> without(List<Allocation> all, List<Allocation> some) {
        Set<String> ids = some.stream().map(Allocation::getId).collect(Collectors.toCollection(TreeSet::new));
        return all.stream().filter(one -> !ids.contains(one.getId())).toList();
    }
}
