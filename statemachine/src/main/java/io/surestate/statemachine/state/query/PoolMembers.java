package io.surestate.statemachine.state.query;

import io.surestate.api.NodePools;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodePoolStatus;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Reads node pools and their members from a state. Pure. */
public final class PoolMembers {
    /** Nodes that are under way come first, and those that have failed last. */
    private static final Comparator<NodeEntry> START_ORDER = Comparator.comparing(
                    (NodeEntry entry) -> phase(entry) == PoolPhase.POOL_PHASE_OFF)
            .thenComparing(PoolMembers::isSuspect)
            .thenComparingLong(entry -> member(entry).getFailedMillis());

    private PoolMembers() {}

    /** By name. */
    public static SortedMap<String, NodePool> pools(ClusterState state) {
        return state.resources().of(KindCase.POOL, NodePool.class);
    }

    /** The pools that have a provider, by name. */
    public static List<NodePool> elastic(ClusterState state) {
        return pools(state).values().stream().filter(NodePools::isElastic).toList();
    }

    /** By name. */
    public static List<NodeEntry> of(ClusterState state, NodePool pool) {
        return state.nodes().stream()
                .filter(entry -> entry.node().getSpec().getPool().equals(pool.getName()))
                .toList();
    }

    public static PoolMember member(NodeEntry entry) {
        return entry.node().getStatus().getPoolMember();
    }

    public static PoolPhase phase(NodeEntry entry) {
        return member(entry).getPhase();
    }

    /** Whether something was wrong with it at its last start. */
    public static boolean isSuspect(NodeEntry entry) {
        PoolMember member = member(entry);
        return member.getFailedMillis() != 0
                || member.getFaults() > 0
                || member.hasEarlier()
                || entry.node().getStatus().getQuarantinedCount() > 0;
    }

    /** The members that are not on but can be soon, in the order in which they are started, within the maximum. */
    public static List<NodeEntry> dormant(NodePool pool, List<NodeEntry> members) {
        boolean backsOff = pool.getStatus().getBackoffUntilMillis() != 0;
        return withinMaximum(pool, members, entry -> switch (phase(entry)) {
            case POOL_PHASE_OFF ->
                !backsOff && !entry.cordoned() && !member(entry).getFault().getUnhealthy();
            case POOL_PHASE_STARTING -> !entry.cordoned();
            case POOL_PHASE_STOPPING ->
                !backsOff
                        && member(entry).getFailedMillis() == 0
                        && !member(entry).getFault().getUnhealthy()
                        && entry.node().getStatus().getCordon().getPool();
            default -> false;
        });
    }

    /** The names of the dormant members of all pools. */
    public static Set<String> dormant(ClusterState state) {
        return names(state, PoolMembers::dormant);
    }

    /** The names of the members without an agent that pools may start some time, within their maximum. */
    public static Set<String> startable(ClusterState state) {
        return names(state, (pool, members) -> withinMaximum(pool, members, entry -> !entry.registered()));
    }

    private static List<NodeEntry> withinMaximum(NodePool pool, List<NodeEntry> members, Predicate<NodeEntry> wanted) {
        long taken = members.stream()
                .filter(entry -> phase(entry) != PoolPhase.POOL_PHASE_OFF && !wanted.test(entry))
                .count();
        return members.stream()
                .filter(wanted)
                .sorted(START_ORDER)
                .limit(Math.max(0, pool.getMaximum() - taken))
                .toList();
    }

    private static Set<String> names(
            ClusterState state, BiFunction<NodePool, List<NodeEntry>, List<NodeEntry>> selection) {
        Set<String> names = new LinkedHashSet<>();
        elastic(state)
                .forEach(pool -> selection
                        .apply(pool, of(state, pool))
                        .forEach(entry -> names.add(entry.node().getName())));
        return names;
    }

    /** The pool's status with the present counts of its nodes. */
    public static NodePoolStatus status(ClusterState state, NodePool pool) {
        NodePoolStatus.Builder status = pool.getStatus().toBuilder();
        for (NodeEntry entry : of(state, pool)) {
            if (phase(entry) == PoolPhase.POOL_PHASE_STARTING) {
                status.setStarting(status.getStarting() + 1);
            } else if (phase(entry) == PoolPhase.POOL_PHASE_STOPPING) {
                status.setStopping(status.getStopping() + 1);
            } else if (!entry.registered()) {
                status.setOff(status.getOff() + 1);
            } else if (entry.allocations().isEmpty()) {
                status.setIdle(status.getIdle() + 1);
            } else {
                status.setBusy(status.getBusy() + 1);
            }
        }
        return status.build();
    }
}
