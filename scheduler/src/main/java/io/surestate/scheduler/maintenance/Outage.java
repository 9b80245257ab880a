package io.surestate.scheduler.maintenance;

import io.surestate.api.DeviceCondition;
import io.surestate.api.HostRanges;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;

/** Tells a batch that is still coming back from one that has lost a node. Each answer says what the batch waits for. Immutable. */
record Outage(Moment at, List<NodeEntry> nodes) {
    /** A repair would miss all nodes, or most of those that should be on. */
    Optional<String> ofMostNodes() {
        List<NodeEntry> on = nodes.stream().filter(node -> !isSwitchedOff(node)).toList();
        boolean most = 2 * on.stream().filter(Occupancy::isDown).count() > on.size();
        return most || on.isEmpty()
                ? waitsFor(nodes.stream().filter(Occupancy::isDown).toList())
                : Optional.empty();
    }

    /** Nodes that are down may follow those that have just returned, and a fault of a node that is starting is no baseline. */
    Optional<String> recent() {
        List<NodeEntry> down = nodes.stream()
                .filter(node -> Occupancy.isDown(node) && !isSwitchedOff(node))
                .toList();
        if (!down.isEmpty() && nodes.stream().anyMatch(this::hasJustChanged)) {
            return waitsFor(down).map(text -> text + " and may be about to return");
        }
        return nodes.stream()
                .filter(node -> node.ready() && hasJustChanged(node))
                .flatMap(node -> node.node().getStatus().getConditionsList().stream()
                        .filter(condition ->
                                DeviceCondition.named(condition.getName()).isPresent())
                        .map(condition -> Occupancy.waitsFor(
                                node, "has just started and has the condition " + condition.getName())))
                .findFirst();
    }

    private boolean hasJustChanged(NodeEntry node) {
        NodeStatus status = node.node().getStatus();
        long since = at.now() - at.settleMillis();
        return status.getPoolMember().getPhase() == PoolPhase.POOL_PHASE_STARTING
                || status.getRegisteredMillis() > since
                || (Occupancy.isDown(node) && status.getSuspectedMillis() > since);
    }

    static boolean isSwitchedOff(NodeEntry node) {
        PoolPhase phase = node.node().getStatus().getPoolMember().getPhase();
        return phase == PoolPhase.POOL_PHASE_OFF || phase == PoolPhase.POOL_PHASE_STOPPING;
    }

    private static Optional<String> waitsFor(List<NodeEntry> down) {
        return down.stream()
                .findFirst()
                .map(first -> down.size() == 1
                        ? Occupancy.waitsFor(first, "is down")
                        : "waits for nodes "
                                + HostRanges.of(down.stream()
                                        .map(node -> node.node().getName())
                                        .toList()) + ", which are down");
    }
}
