package io.surestate.scheduler.estimate;

import com.google.common.base.Suppliers;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tries placements on one kind of view of the nodes, such as the empty cluster. It builds nothing before it is asked, and
 * after a change of the state only the rows of the changed nodes. Not thread-safe.
 */
final class NodeProbe {
    private final Function<ClusterState, PlacementView> kind;
    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private Map<String, Row> built = Collections.emptyMap();
    private Shown shown;

    private record Row(Object version, NodeRow row) {}

    /** What is known of one state. */
    private final class Shown {
        final ClusterState state;
        final Supplier<PlacementView> view;
        final Supplier<List<NodeRow>> rows;
        final Supplier<DefaultScheduler> probing;

        Shown(ClusterState state) {
            this.state = state;
            this.view = Suppliers.memoize(() -> kind.apply(state));
            this.rows = Suppliers.memoize(() -> buildRows(view.get()));
            this.probing = Suppliers.memoize(() -> {
                scheduler.show(view.get());
                return scheduler;
            });
        }
    }

    NodeProbe(ClusterState state, Function<ClusterState, PlacementView> kind) {
        this.kind = kind;
        this.shown = new Shown(state);
    }

    void follow(ClusterState state) {
        if (!state.equals(shown.state)) {
            shown = new Shown(state);
        }
    }

    PlacementView view() {
        return shown.view.get();
    }

    List<NodeRow> rows() {
        return shown.rows.get();
    }

    private List<NodeRow> buildRows(PlacementView view) {
        Map<String, Row> next = new LinkedHashMap<>();
        for (NodeOffer offer : view.nodes()) {
            Row known = built.get(offer.name());
            next.put(
                    offer.name(),
                    known != null && known.version().equals(offer.version())
                            ? known
                            : new Row(offer.version(), offer.row().get()));
        }
        built = next;
        return next.values().stream().map(Row::row).toList();
    }

    boolean fits(PendingGang gang, NodeScope scope) {
        return !shown.probing.get().probe(gang, scope).isEmpty();
    }

    Optional<DomainAccount.Shortage> shortage(PendingGang gang) {
        return shown.probing.get().shortage(gang, NodeScope.ALL);
    }
}
