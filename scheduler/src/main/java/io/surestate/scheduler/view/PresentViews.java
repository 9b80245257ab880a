package io.surestate.scheduler.view;

import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.rule.Rule;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the views of {@link PlacementViews#of}, and reuses the offers of the nodes that are unchanged since the last one. Not thread-safe. */
public final class PresentViews {
    /** These hold the nodes of the last state in their order. One that takes no work has no offer. */
    private NodeEntry[] entries = new NodeEntry[0];

    private @Nullable NodeOffer[] offers = new NodeOffer[0];
    private Map<String, Set<Rule>> pressure = Collections.emptyMap();

    /**
     * Returns the view of a state. Its offers have no telemetry, which changes with every heartbeat and is needed only of the nodes that
     * a plan uses.
     *
     * @param nodes are those of the state
     */
    @SuppressWarnings(
            "ReferenceEquality") // Entries are immutable, and a look into each would cost more than all the rest.
    public PlacementView of(ClusterState state, List<NodeEntry> nodes, NodeSignals signals) {
        NodeEntry[] before = entries;
        entries = nodes.toArray(new NodeEntry[0]);
        offers = Arrays.copyOf(offers, entries.length);
        Map<String, Set<Rule>> pressed = signals.underPressure(nodes);
        boolean samePressure = pressed.equals(pressure);
        List<NodeOffer> shown = new ArrayList<>(entries.length);
        for (int at = 0; at < entries.length; at++) {
            NodeEntry entry = entries[at];
            if (at >= before.length || before[at] != entry || (!samePressure && differs(entry, pressed))) {
                offers[at] = entry.schedulable() ? offer(entry, pressed) : null;
            }
            NodeOffer offer = offers[at];
            if (offer != null) {
                shown.add(offer);
            }
        }
        pressure = pressed;
        return PlacementViews.ofOffers(state, shown);
    }

    private boolean differs(NodeEntry entry, Map<String, Set<Rule>> pressed) {
        String name = entry.node().getName();
        return !Objects.equals(pressed.get(name), pressure.get(name));
    }

    private static NodeOffer offer(NodeEntry entry, Map<String, Set<Rule>> pressed) {
        return PlacementViews.offer(
                entry, pressed.getOrDefault(entry.node().getName(), Set.of()), NodeSignals.NONE, "", entry.free());
    }
}
