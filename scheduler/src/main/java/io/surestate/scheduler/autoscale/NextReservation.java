package io.surestate.scheduler.autoscale;

import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Anticipates the backfill reservation that follows once the job of the present one has started. It will take the free nodes
 * that its job can use, so these are not worth booting for jobs behind that one. Single use.
 */
final class NextReservation {
    private static final int PROBES_MAX = 8;

    private final ClusterState state;
    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private int probes;

    NextReservation(ClusterState state) {
        this.state = state;
    }

    /** Takes the next job that does not fit. If it is the first that ever can, this returns the pools of its nodes. */
    Set<String> poolsOf(Supplier<PendingGang> gang, NodeScope scope) {
        Set<String> pools = new TreeSet<>();
        if (probes++ < PROBES_MAX) {
            scheduler
                    .show(PlacementViews.emptied(state, state.consumables().free()))
                    .probe(gang.get().smallest(), scope)
                    .forEach(node -> pools.add(
                            state.node(node).orElseThrow().node().getSpec().getPool()));
            probes = pools.isEmpty() ? probes : PROBES_MAX;
        }
        return pools;
    }
}
