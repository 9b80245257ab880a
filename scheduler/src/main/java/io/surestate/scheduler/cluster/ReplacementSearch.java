package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NamedChannels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds nodes for one gang that restarts in place. If a task's domain has no room for it, the tasks that must share that domain move with
 * it. Single use.
 */
final class ReplacementSearch {
    private final DefaultScheduler scheduler;
    private final OpenNodes open;
    private final UsageTracker tracker;
    private final NodeSignals signals;
    private final JobEntry entry;
    private final Job job;
    private final List<Allocation> suspect;
    private final List<Allocation> healthy;
    private final List<Allocation> spares;

    ReplacementSearch(DefaultScheduler scheduler, OpenNodes open, NodeSignals signals, JobEntry entry) {
        this.scheduler = scheduler;
        this.open = open;
        this.tracker = open.tracker();
        this.signals = signals;
        this.entry = entry;
        this.job = entry.job();
        List<Allocation> nominated = tracker.state().nominatedFor(job.getUid());
        this.suspect = nominated.stream()
                .filter(one -> InPlaceRestart.isSuspect(job, one))
                .toList();
        this.healthy = without(nominated, suspect);
        this.spares = tracker.state().sparesOf(job.getUid());
    }

    /** The gang uses the nodes of a coming reservation only if there is no room for it outside. */
    Optional<GangPlacement> find() {
        List<Window> ahead = open.windowsAhead(job);
        Optional<GangPlacement> outside = ahead.isEmpty() ? Optional.empty() : leave(ahead);
        return outside.isPresent() || !entry.wantsReplacements() ? outside : replace();
    }

    private Optional<GangPlacement> replace() {
        if (healthy.isEmpty() && NamedChannels.isMember(job)) {
            // The ledger ties the channel to the domain of all that the gang does not give up.
            return move(job, both(spares, suspect), List.of());
        }
        ClusterState state = tracker.state();
        Optional<GangPlacement> placed = placeIn(PlacementViews.of(state, signals), job, suspect, List.of());
        if (placed.isEmpty() && !suspect.isEmpty()) {
            // Its suspect nominations may hold the last of a budget, a fabric pool or a licence.
            placed = placeIn(viewWithout(suspect), job, suspect, List.of());
        }
        for (List<Allocation> moving : new MissingTasks(job.getSpec(), healthy, placed).moves(both(healthy, spares))) {
            Optional<GangPlacement> moved = move(job, both(moving, suspect), List.of());
            if (moved.isPresent()) {
                return moved;
            }
        }
        return placed;
    }

    /** Completes the gang outside these windows. It tries free nodes, then those of its spares, and then other domains. */
    private Optional<GangPlacement> leave(List<Window> ahead) {
        List<Allocation> reserved = healthy.stream()
                .filter(one -> entry.wantsToMove()
                        && ahead.stream().anyMatch(window -> !window.preallocated() && window.hasNode(one.getNode())))
                .toList();
        if (reserved.isEmpty() && !entry.wantsReplacements()) {
            return Optional.empty();
        }
        Job whole = unshrinkable();
        List<Allocation> staying = without(healthy, reserved);
        List<List<Allocation>> further = new ArrayList<>(List.of(List.of()));
        if (!spares.isEmpty() && !reserved.isEmpty()) {
            further.add(spares.stream().limit(reserved.size()).toList());
            further.add(spares);
        }
        further.addAll(new MissingTasks(whole.getSpec(), staying, Optional.empty()).moves(both(staying, spares)));
        return further.stream()
                .distinct()
                .flatMap(more -> move(whole, both(both(reserved, more), suspect), ahead).stream())
                .findFirst()
                .map(gang -> gang.toBuilder().setSupersede(entry.wantsToMove()).build());
    }

    /** Returns the job with the tasks that it has kept as its minimum, since it can still shrink when the window begins. */
    private Job unshrinkable() {
        Job.Builder whole = job.toBuilder();
        for (TaskGroup.Builder group : whole.getSpecBuilder().getGroupsBuilderList()) {
            int kept = Math.min(GroupSize.target(group.build()), JobFacts.tasksOf(group.build(), healthy));
            if (kept > GroupSize.min(group.build())) {
                group.setMinCount(kept);
            }
        }
        return whole.build();
    }

    /** Gives up allocations only for a placement that completes the gang. */
    private Optional<GangPlacement> move(Job wanted, List<Allocation> givenUp, List<Window> avoided) {
        return placeIn(viewWithout(givenUp), wanted, givenUp, avoided)
                .filter(gang ->
                        new MissingTasks(wanted.getSpec(), without(healthy, givenUp), Optional.of(gang)).isEmpty())
                .map(gang -> gang.toBuilder()
                        .addAllEvictions(JobFacts.evictions(givenUp, ""))
                        .build());
    }

    private Optional<GangPlacement> placeIn(
            PlacementView view, Job wanted, List<Allocation> givenUp, List<Window> avoided) {
        TenantUsage usage = tracker.usage().overlay();
        usage.add(tracker.rules().accounts(job), tracker.held(givenUp), -1, 0);
        scheduler.show(view);
        return open.placeOutside(
                        avoided, scheduler, Claimant.replacing(tracker, wanted, without(healthy, givenUp)), usage)
                .placement();
    }

    private static List<Allocation> both(List<Allocation> some, List<Allocation> others) {
        return Stream.concat(some.stream(), others.stream()).toList();
    }

    private PlacementView viewWithout(List<Allocation> givenUp) {
        return new FutureViews(tracker.state(), tracker.overdue(open.calendar().now()), true).after(givenUp);
    }

    private static List<Allocation> without(List<Allocation> all, List<Allocation> some) {
        Set<String> ids = some.stream().map(Allocation::getId).collect(Collectors.toCollection(TreeSet::new));
        return all.stream().filter(one -> !ids.contains(one.getId())).toList();
    }
}
