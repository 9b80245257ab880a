package io.surestate.scheduler.cluster.usage;

import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests whether gangs would fit if all nodes were empty and ready, and caches the answers. A node that is off still
 * counts, so the answers outlast the starts and stops of nodes, unless there are budgets or fabric pools. Not
 * thread-safe.
 */
public final class EmptyCluster {
    private static final int ANSWERS_MAX = 1_024;

    private record Request(List<JobSpec> variants, Set<String> excluded, Set<String> oversized) {}

    private final UsageTracker tracker;
    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private final Map<Request, Boolean> answers = new LinkedHashMap<>();
    /** Holds everything on which the cached answers depend. */
    private List<Object> hardware = List.of();

    private long shownAtInventory = -1;

    public EmptyCluster(UsageTracker tracker) {
        this.tracker = tracker;
    }

    public boolean probe(PendingGang gang) {
        follow();
        if (answers.size() >= ANSWERS_MAX) {
            answers.clear();
        }
        return answers.computeIfAbsent(
                new Request(
                        gang.variants(),
                        gang.avoided().excluded(),
                        gang.avoided().oversized()),
                unknown -> probe(gang, NodeScope.ALL));
    }

    public boolean probe(PendingGang gang, NodeScope scope) {
        follow();
        return !scheduler.probe(gang, scope).isEmpty();
    }

    private void follow() {
        if (shownAtInventory == tracker.inventoryChangeCount()) {
            return;
        }
        shownAtInventory = tracker.inventoryChangeCount();
        ClusterState state = tracker.state();
        PlacementView view = PlacementViews.empty(state);
        List<Object> next = new ArrayList<>(
                List.of(view.consumables(), view.rules(), state.domains().isEmpty()));
        view.nodes().forEach(offer -> next.addAll(List.of(offer.name(), offer.version())));
        if (!state.domains().isEmpty() || !next.equals(hardware)) {
            hardware = next;
            answers.clear();
            scheduler.show(view);
        }
    }
}
