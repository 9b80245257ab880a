package io.surestate.statemachine.pool;

import io.surestate.api.NodePools;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** Keeps nodes in step with their pools. A pool with a provider has a planned node for each name that is off. */
public final class PoolMembership {
    private PoolMembership() {}

    /** After a put of the pool: nodes join and leave it, and missing ones are planned. */
    public static void follow(StateTransaction txn, Optional<NodePool> before, NodePool pool) {
        Set<String> names = new LinkedHashSet<>(NodePools.names(pool));
        boolean elastic = NodePools.isElastic(pool);
        boolean newTemplate = pool.hasTemplate()
                && before.filter(old -> !old.getTemplate().equals(pool.getTemplate()))
                        .isPresent();
        for (NodeEntry entry : txn.state().nodes()) {
            String name = entry.node().getName();
            boolean wanted = names.contains(name)
                    || (!pool.getNodePrefix().isEmpty()
                            && NodePools.covers(pool, name)
                            && PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_OFF
                            && (!elastic
                                    || entry.registered()
                                    || entry.node().getStatus().hasPoolMember()));
            if (wanted) {
                Node.Builder node = entry.node().toBuilder();
                join(txn, pool, node);
                if (newTemplate) {
                    BootFaults.templateChanged(txn, node);
                }
                put(txn, entry, node);
            } else if (entry.node().getSpec().getPool().equals(pool.getName())) {
                leave(txn, entry);
            }
        }
        if (elastic) {
            NodeSpec expected = expected(txn.state(), pool);
            names.forEach(name -> txn.state()
                    .node(name)
                    .ifPresentOrElse(
                            entry -> describe(txn, entry, expected, newTemplate),
                            () -> txn.put(planned(txn, pool, name, expected))));
        }
    }

    /** After the pool's deletion. */
    public static void dissolve(StateTransaction txn, NodePool pool) {
        PoolMembers.of(txn.state(), pool).forEach(entry -> leave(txn, entry));
    }

    /** Gives a node that is about to be stored anew, as registered or planned, its place in its pool. */
    public static void carryOver(StateTransaction txn, Node.Builder node) {
        if (!txn.hasLevel(FeatureLevels.NODE_POOLS)) {
            return;
        }
        node.getSpecBuilder().clearPool();
        Optional<NodeStatus> before =
                txn.state().node(node.getName()).map(entry -> entry.node().getStatus());
        before.filter(NodeStatus::hasPoolMember).ifPresent(status -> {
            node.getStatusBuilder().setPoolMember(status.getPoolMember());
            if (txn.hasLevel(FeatureLevels.CLOSURES)) {
                status.getClosuresList().stream()
                        .filter(closure -> closure.getKind() != ClosureKind.CLOSURE_KIND_HEALTH)
                        .forEach(closure ->
                                Closures.put(node.getStatusBuilder(), closure.toBuilder(), closure.getSinceMillis()));
            } else if (status.hasCordon() && !status.getCordon().getAutomatic()) {
                node.getStatusBuilder().setCordon(status.getCordon());
            }
        });
        PoolMembers.pools(txn.state()).values().stream()
                .filter(pool -> NodePools.covers(pool, node.getName()))
                .findFirst()
                .ifPresent(pool -> join(txn, pool, node));
    }

    /** Members whose hardware is unknown are expected to be like one that has just registered for the first time. */
    public static void learn(StateTransaction txn, Optional<NodeEntry> before, Node registered) {
        NodePool pool = PoolMembers.pools(txn.state()).get(registered.getSpec().getPool());
        boolean known = before.filter(entry -> entry.registered()).isPresent();
        if (pool != null && NodePools.isElastic(pool) && !known) {
            NodeSpec expected = NodeTemplates.like(registered.getSpec());
            PoolMembers.of(txn.state(), pool).forEach(entry -> describe(txn, entry, expected, false));
        }
    }

    private static void join(StateTransaction txn, NodePool pool, Node.Builder node) {
        node.getSpecBuilder().setPool(pool.getName());
        if (!NodePools.isElastic(pool)) {
            release(txn, node);
            return;
        }
        PoolMember.Builder member = node.getStatusBuilder().getPoolMemberBuilder();
        PoolPhase phase = member.getPhase();
        if (node.getStatus().getState() == NodeState.NODE_STATE_PLANNED) {
            member.setPhase(phase == PoolPhase.POOL_PHASE_UNSPECIFIED ? PoolPhase.POOL_PHASE_OFF : phase);
        } else if (phase != PoolPhase.POOL_PHASE_ON && phase != PoolPhase.POOL_PHASE_STOPPING) {
            if (phase == PoolPhase.POOL_PHASE_STARTING) {
                member.setBootMillis(Math.max(1, txn.timeMillis() - member.getSinceMillis()));
            }
            member.setPhase(PoolPhase.POOL_PHASE_ON)
                    .setSinceMillis(txn.timeMillis())
                    .clearFailedMillis();
        }
    }

    /** A node that was being switched off stays cordoned, since that call may still take effect. */
    private static void release(StateTransaction txn, Node.Builder node) {
        NodeStatus.Builder status = node.getStatusBuilder().clearPoolMember();
        if (status.getState() == NodeState.NODE_STATE_PLANNED) {
            status.clearCordon().clearClosures();
        } else if (txn.hasLevel(FeatureLevels.CLOSURES)) {
            Closures.find(status, ClosureKind.CLOSURE_KIND_POOL, "").ifPresent(closure -> {
                Closures.removeIf(status, closure::equals);
                Closures.put(status, closure.toBuilder().setHandedOver(true), closure.getSinceMillis());
            });
        } else if (status.hasCordon()) {
            status.getCordonBuilder().clearPool();
        }
    }

    private static void leave(StateTransaction txn, NodeEntry entry) {
        if (!entry.registered() && entry.node().getStatus().hasPoolMember()) {
            txn.add(new Change.NodeRemoved(entry.node().getName()));
            return;
        }
        Node.Builder node = entry.node().toBuilder();
        node.getSpecBuilder().clearPool();
        release(txn, node);
        txn.put(node);
    }

    /** The hardware of a member about which nothing else is known. */
    static NodeSpec expected(ClusterState state, NodePool pool) {
        return pool.hasTemplate()
                ? NodeTemplates.spec(pool.getTemplate())
                : PoolMembers.of(state, pool).stream()
                        .map(entry -> entry.node().getSpec())
                        .filter(NodePools::hasHardware)
                        .findFirst()
                        .map(NodeTemplates::like)
                        .orElse(NodeSpec.getDefaultInstance());
    }

    /** The operator's labels, the node's place in the topology and its power ratings outlast a new description. */
    private static void describe(StateTransaction txn, NodeEntry entry, NodeSpec hardware, boolean replace) {
        NodeSpec old = entry.node().getSpec();
        if (entry.registered() || !NodePools.hasHardware(hardware) || (NodePools.hasHardware(old) && !replace)) {
            return;
        }
        NodeSpec.Builder spec = hardware.toBuilder().setPool(old.getPool()).addAllDomains(old.getDomainsList());
        if (entry.node().getStatus().hasLabelOverrides()) {
            spec.clearLabels().addAllLabels(old.getLabelsList());
        }
        NodeSpec described =
                txn.hasLevel(FeatureLevels.BOOT_FAULTS) ? ExpectedSpecs.withDetailsOf(spec.build(), old) : spec.build();
        put(txn, entry, entry.node().toBuilder().setSpec(described));
    }

    static Node.Builder planned(StateTransaction txn, NodePool pool, String name, NodeSpec hardware) {
        Node.Builder node = Node.newBuilder().setName(name).setSpec(hardware);
        node.getStatusBuilder().setState(NodeState.NODE_STATE_PLANNED).setRegisteredMillis(txn.timestampMillis());
        join(txn, pool, node);
        return node;
    }

    private static void put(StateTransaction txn, NodeEntry before, Node.Builder after) {
        if (!after.build().equals(before.node())) {
            txn.put(after);
        }
    }
}
