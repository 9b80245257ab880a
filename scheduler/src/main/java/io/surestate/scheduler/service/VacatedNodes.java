package io.surestate.scheduler.service;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.PoolPhase;
import io.surestate.statemachine.ledger.Drains;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The nodes that replicas must leave: those that are drained, and those by which a node pool exceeds its maximum. A pool switches only
 * empty nodes off, and replicas never end by themselves.
 *
 * @param surplus why each such node of a pool is to be left, by name
 */
record VacatedNodes(ClusterState state, SortedMap<String, String> surplus) {
    /** New replicas avoid these nodes with a condition each in their node selector. */
    private static final int SURPLUS_MAX = 8;

    static VacatedNodes of(ClusterState state) {
        SortedMap<String, String> surplus = new TreeMap<>();
        for (NodePool pool : PoolMembers.elastic(state)) {
            List<NodeEntry> busy = PoolMembers.of(state, pool).stream()
                    .filter(node -> PoolMembers.phase(node) == PoolPhase.POOL_PHASE_ON
                            && !node.allocations().isEmpty())
                    .toList();
            busy.stream()
                    .filter(node -> node.allocations().stream().allMatch(allocation -> isOfReplica(state, allocation)))
                    .map(node -> node.node().getName())
                    .sorted(Comparator.<String>comparingInt(String::length)
                            .thenComparing(Comparator.naturalOrder())
                            .reversed())
                    .limit(Math.max(0, Math.min(busy.size() - pool.getMaximum(), SURPLUS_MAX - surplus.size())))
                    .forEach(name -> surplus.put(name, "pool " + pool.getName() + " is giving up node " + name));
        }
        return new VacatedNodes(state, surplus);
    }

    private static boolean isOfReplica(ClusterState state, Allocation allocation) {
        return state.job(allocation.getTask().getJobUid())
                .filter(entry -> entry.job().hasReplicaOf())
                .isPresent();
    }

    /** Returns why a replica must leave its nodes, or empty if it may stay. */
    Optional<String> reason(ObservedReplica replica) {
        return replica.job().stream()
                .flatMap(entry -> entry.tasks().stream())
                .flatMap(task -> state.node(task.getNode()).stream())
                .flatMap(node -> node.draining()
                        ? Stream.of(Drains.reason(node))
                        : Stream.ofNullable(surplus.get(node.node().getName())))
                .findFirst();
    }
}
