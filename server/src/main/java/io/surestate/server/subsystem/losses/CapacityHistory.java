package io.surestate.server.subsystem.losses;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.PowerBudget;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.losses.NodeTimeline;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.ledger.CapacityChanges;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.NodeEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads how much each node offered since some time, and when it was held back. It goes backwards from the live state. Single use. */
final class CapacityHistory {
    private final ClusterState state;
    private final long startMillis;
    private final Map<String, NodeTimeline> nodes = new TreeMap<>();

    /** Each has what was true before the changes that were read so far, and until when. */
    private final Map<String, NodeCapacity> capacities = new HashMap<>();

    private final Map<String, Long> exhaustedUntil = new HashMap<>();
    private final Map<String, Reserved> reservations = new HashMap<>();
    private final Map<String, List<NodeTimeline>> members = new HashMap<>();
    private long lastMillis;

    private record Reserved(AdvanceReservation reservation, long untilMillis) {}

    private CapacityHistory(ClusterState state, long startMillis, long nowMillis) {
        this.state = state;
        this.startMillis = startMillis;
        this.lastMillis = nowMillis;
        state.nodes()
                .forEach(entry -> capacities.put(
                        entry.node().getName(),
                        CapacityChanges.capacityOf(state, entry.node().getName())));
        ResourceKinds.RESERVATION
                .in(state)
                .forEach((name, reservation) -> reservations.put(name, new Reserved(reservation, nowMillis)));
        for (DomainAmount amount : state.domains().all()) {
            if (amount.object() instanceof PowerBudget budget && CapacityChanges.isExhausted(state, amount)) {
                exhaustedUntil.put(budget.getName(), nowMillis);
            }
        }
    }

    /** By node. */
    static Map<String, NodeTimeline> read(StateView view, long startMillis, long nowMillis) {
        CapacityHistory history = new CapacityHistory(view.state(), startMillis, nowMillis);
        view.history().visitCapacityChanges(history::undo);
        history.capacities.forEach((name, capacity) -> history.node(name).setCapacity(Long.MIN_VALUE, capacity));
        history.exhaustedUntil.forEach((budget, until) -> history.holdBack(budget, startMillis, until));
        history.reservations.values().forEach(reserved -> history.holdBack(reserved, startMillis));
        // History has no domains, so each node has those of today.
        view.state()
                .nodes()
                .forEach(entry -> history.node(entry.node().getName())
                        .setDomains(entry.node().getSpec().getDomainsList()));
        return history.nodes;
    }

    private NodeTimeline node(String name) {
        return nodes.computeIfAbsent(name, first -> new NodeTimeline());
    }

    /** Returns whether earlier changes matter. */
    private boolean undo(CapacityChange change) {
        // The wall clock may have stepped back.
        long time = Math.min(change.getTimeMillis(), lastMillis);
        lastMillis = time;
        if (time < startMillis) {
            return false;
        }
        if (!change.getNode().isEmpty()) {
            node(change.getNode()).setCapacity(time, change.getAfter());
            capacities.put(change.getNode(), change.getBefore());
        } else if (!change.getBudget().isEmpty()) {
            Optional.ofNullable(exhaustedUntil.remove(change.getBudget()))
                    .ifPresent(until -> holdBack(change.getBudget(), time, until));
            if (!change.getExhausted()) {
                exhaustedUntil.put(change.getBudget(), time);
            }
        } else if (!CapacityChanges.isClockStep(change)) {
            Optional.ofNullable(reservations.remove(change.getReserved()))
                    .ifPresent(reserved -> holdBack(reserved, time));
            if (change.hasReservation()) {
                reservations.put(change.getReserved(), new Reserved(change.getReservation(), time));
            }
        }
        return true;
    }

    /** Its members are those of today. */
    private void holdBack(String budget, long from, long to) {
        members.computeIfAbsent(budget, this::membersOf).forEach(node -> node.holdBack(from, to));
    }

    private List<NodeTimeline> membersOf(String budget) {
        return state.domains().get(DomainAmount.budgetLabel(budget)).stream()
                .flatMap(amount -> state.nodes().stream().map(NodeEntry::node).filter(amount::hasMember))
                .map(member -> node(member.getName()))
                .toList();
    }

    private void holdBack(Reserved reserved, long from) {
        for (Optional<Window> next = Window.notEndedAt(reserved.reservation(), from);
                next.isPresent() && next.get().start() < reserved.untilMillis();
                next = Window.notEndedAt(reserved.reservation(), next.get().end())) {
            Window window = next.get();
            reserved.reservation()
                    .getNodesList()
                    .forEach(name -> node(name)
                            .holdBack(Math.max(from, window.start()), Math.min(window.end(), reserved.untilMillis())));
        }
    }
}
