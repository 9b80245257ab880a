package io.surestate.sim.cluster;

import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds views as servers do, and reuses the offers of unchanged nodes. Not thread-safe. */
public final class CachedPlacementViews {
    /** Of the last view. */
    private final List<NodeOffer> shown = new ArrayList<>();

    private final Map<String, Integer> positions = new LinkedHashMap<>();

    /** All nodes that take work. */
    public PlacementView of(ClusterState state) {
        List<NodeOffer> offers = new ArrayList<>(state.nodes().size());
        for (NodeEntry entry : state.nodes()) {
            if (entry.schedulable()) {
                offers.add(offer(entry));
            }
        }
        shown.clear();
        positions.clear();
        for (NodeOffer offer : offers) {
            positions.put(offer.name(), shown.size());
            shown.add(offer);
        }
        return PlacementViews.ofOffers(state, offers);
    }

    /**
     * The same, quicker, where no nodes came or went since the last view.
     *
     * @param changed all nodes that changed since then
     */
    public PlacementView of(ClusterState state, Collection<String> changed) {
        if (shown.isEmpty()) {
            return of(state);
        }
        for (String name : changed) {
            shown.set(positions.getOrDefault(name, -1), offer(state.node(name).orElseThrow()));
        }
        return PlacementViews.ofOffers(state, shown);
    }

    private NodeOffer offer(NodeEntry entry) {
        NodeOffer offer = PlacementViews.offer(entry, NodeSignals.NONE);
        int before = positions.getOrDefault(offer.name(), -1);
        return before >= 0 && shown.get(before).version().equals(offer.version()) ? shown.get(before) : offer;
    }
}
