package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Allocation;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.view.FutureViews;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Shows a scheduler the cluster without some victims. Each probe builds the rows of the nodes that differ from the last one, so probes
 * with nearly all victims and probes with few of them each have an instance. Not thread-safe.
 */
final class VictimProbes {
    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private Optional<FutureViews> views = Optional.empty();

    void follow(UsageTracker tracker) {
        views = Optional.of(new FutureViews(tracker.state(), tracker.nodes(), List.of(), true, Set.of(), views));
    }

    DefaultScheduler scheduler() {
        return scheduler;
    }

    void showWithout(List<Victim> victims) {
        List<Allocation> ended = new ArrayList<>();
        victims.forEach(victim -> ended.addAll(victim.allocations()));
        scheduler.show(views.orElseThrow().after(ended));
    }

    /** Counts how many of the first victims must stop before the free resources could hold the gang, or one more than there are. */
    int fewest(PendingGang gang, List<Victim> victims) {
        return views.orElseThrow()
                .fewestEnds(
                        gang,
                        victims.stream()
                                .<Supplier<List<Allocation>>>map(victim -> victim::allocations)
                                .toList());
    }
}
