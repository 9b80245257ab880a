package io.surestate.scheduler.view;

import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.rule.Rule;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds the views of {@link PlacementViews#of}, and reuses the offers of the nodes that are unchanged since the last one. Not thread-safe. */
public final class PresentViews {
    /** Holds the nodes of the last state in their order, including those that take no work. */
    private final List<Shown> shown = new ArrayList<>();

    private record Shown(NodeEntry entry, Set<Rule> pressure, Optional<NodeOffer> offer) {
        static Shown of(NodeEntry entry, NodeSignals signals) {
            Set<Rule> pressure = signals.pressure(entry.node().getName());
            return new Shown(
                    entry,
                    pressure,
                    entry.schedulable()
                            ? Optional.of(PlacementViews.offer(entry, pressure, signals, "", entry.free()))
                            : Optional.empty());
        }

        boolean holds(NodeEntry now, NodeSignals signals) {
            return entry.equals(now)
                    && (offer.isEmpty()
                            || (pressure.equals(signals.pressure(offer.get().name()))
                                    && offer.get()
                                            .telemetry()
                                            .equals(signals.of(offer.get().name()))));
        }
    }

    /** @param nodes are those of the state */
    public PlacementView of(ClusterState state, List<NodeEntry> nodes, NodeSignals signals) {
        List<NodeOffer> offers = new ArrayList<>(shown.size());
        int at = 0;
        for (NodeEntry entry : nodes) {
            if (at == shown.size()) {
                shown.add(Shown.of(entry, signals));
            } else if (!shown.get(at).holds(entry, signals)) {
                shown.set(at, Shown.of(entry, signals));
            }
            shown.get(at++).offer().ifPresent(offers::add);
        }
        shown.subList(at, shown.size()).clear();
        return PlacementViews.ofOffers(state, offers, Reserved.NOTHING);
    }
}
