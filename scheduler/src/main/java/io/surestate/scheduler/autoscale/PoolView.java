package io.surestate.scheduler.autoscale;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.surestate.api.NodePools;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.PoolPhase;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A pool with a provider, as one cluster state shows it.
 *
 * @param dormant the members that are not on but can be soon, in the order in which they are started
 * @param byPhase the members in each phase
 * @param bootMillis the longest of its members' last boot times, or 0 if none has booted
 */
record PoolView(
        NodePool pool,
        List<NodeEntry> members,
        List<NodeEntry> dormant,
        ListMultimap<PoolPhase, NodeEntry> byPhase,
        long bootMillis) {
    /**
     * Returns the pools, cheapest first.
     *
     * @param preferred nodes that are started first, in their order, if the maximum does not allow all
     */
    static List<PoolView> of(ClusterState state, Set<String> preferred) {
        return PoolMembers.elastic(state).stream()
                .sorted(Comparator.comparing(NodePools::price))
                .map(pool -> of(pool, PoolMembers.of(state, pool), preferred))
                .toList();
    }

    private static PoolView of(NodePool pool, List<NodeEntry> members, Set<String> preferred) {
        long bootMillis = members.stream()
                .mapToLong(entry -> PoolMembers.member(entry).getBootMillis())
                .reduce(0, Math::max);
        Map<String, Integer> ranks = new TreeMap<>();
        preferred.forEach(name -> ranks.put(name, ranks.size()));
        List<NodeEntry> ordered = preferred.isEmpty()
                ? members
                : members.stream()
                        .sorted(Comparator.comparing(
                                entry -> ranks.getOrDefault(entry.node().getName(), ranks.size())))
                        .toList();
        return new PoolView(
                pool,
                members,
                PoolMembers.dormant(pool, ordered),
                Multimaps.index(members, PoolMembers::phase),
                bootMillis);
    }

    String name() {
        return pool.getName();
    }

    /** Returns whether the maximum keeps members off, and the members lie in several domains. */
    boolean mustChooseDomains() {
        return pool.getMaximum() < members.size()
                && members.stream()
                                .map(entry -> entry.node().getSpec().getDomainsList())
                                .distinct()
                                .count()
                        > 1;
    }

    PoolView withoutMaximum() {
        return mustChooseDomains()
                ? of(pool.toBuilder().setMaximum(members.size()).build(), members, Set.of())
                : this;
    }

    /** Returns the members that are in this phase. */
    List<NodeEntry> in(PoolPhase phase) {
        return byPhase.get(phase);
    }

    /** Returns the hardware of some member, if that of any is known. */
    Optional<NodeSpec> hardware() {
        return sample().map(entry -> entry.node().getSpec()).filter(NodePools::hasHardware);
    }

    /** Returns the first member whose hardware is known, or else the first member, or empty if the pool has none. */
    Optional<NodeEntry> sample() {
        return members.stream()
                .filter(entry -> NodePools.hasHardware(entry.node().getSpec()))
                .findFirst()
                .or(() -> members.stream().findFirst());
    }
}
