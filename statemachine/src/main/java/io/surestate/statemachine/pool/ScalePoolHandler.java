package io.surestate.statemachine.pool;

import io.surestate.api.NodePools;
import io.surestate.api.Roles;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodePoolStatus;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PoolChange;
import io.surestate.log.v1.ScalePool;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Optional;

/**
 * Records that nodes are to start or stop, before their provider is called, and that they are off. A node is cordoned
 * for its stop only if it holds nothing in this very commit.
 */
public final class ScalePoolHandler {
    private static final BigDecimal HOUR_MILLIS = BigDecimal.valueOf(3_600_000);
    private static final int COST_DECIMALS = 6;

    public Outcome decide(StateTransaction txn, ScalePool command) {
        if (!txn.hasLevel(FeatureLevels.NODE_POOLS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.NODE_POOLS);
        }
        NodePool pool = PoolMembers.pools(txn.state()).get(command.getPool());
        if (pool == null || !NodePools.isElastic(pool)) {
            return Outcomes.rejected(ErrorCode.ERROR_CODE_NOT_FOUND, "pool", command.getPool(), "one with a provider");
        }
        command.getChangesList().forEach(change -> change(txn, pool, change));
        command.getRetriedList().forEach(node -> BootFaults.retry(txn, pool, node));
        setStatus(txn, pool, status(txn, pool, command));
        return Outcomes.accepted();
    }

    /** The revision stays, so that an operator's put with an expected revision does not race with the leader. */
    static void setStatus(StateTransaction txn, NodePool pool, NodePoolStatus status) {
        if (!status.equals(pool.getStatus())) {
            txn.add(new Change.ResourcePut(
                    KindCase.POOL,
                    pool.getName(),
                    pool.toBuilder().setStatus(status).build()));
        }
    }

    private static NodePoolStatus status(StateTransaction txn, NodePool pool, ScalePool command) {
        NodePoolStatus.Builder status = pool.getStatus().toBuilder();
        if (command.getPoweredMillis() > 0) {
            BigDecimal cost = NodePools.price(pool)
                    .multiply(BigDecimal.valueOf(command.getPoweredMillis()))
                    .divide(HOUR_MILLIS, COST_DECIMALS, RoundingMode.HALF_EVEN);
            status.setPoweredMillis(status.getPoweredMillis() + command.getPoweredMillis())
                    .setWastedMillis(status.getWastedMillis() + command.getWastedMillis())
                    .setCost(NodePools.cost(pool).add(cost).toPlainString());
        }
        if (command.hasBackoff()) {
            status.setBackoffUntilMillis(command.getBackoff() ? txn.timeMillis() + pool.getBackoffMillis() : 0);
        }
        if (!command.getError().isEmpty()) {
            status.setLastError(command.getError()).setLastErrorMillis(txn.timestampMillis());
        }
        return status.build();
    }

    private static void change(StateTransaction txn, NodePool pool, PoolChange change) {
        String name = change.getNode();
        Optional<NodeEntry> found = txn.state().node(name);
        if (found.isEmpty()) {
            if (change.getTo() == PoolPhase.POOL_PHASE_STOPPING
                    && NodePools.covers(pool, name)
                    && txn.state().counts().nodes() < NodeLimits.NODES_MAX) {
                Node.Builder stray =
                        PoolMembership.planned(txn, pool, name, PoolMembership.expected(txn.state(), pool));
                stop(txn, pool, stray, false);
            }
            return;
        }
        NodeEntry entry = found.get();
        PoolMember member = PoolMembers.member(entry);
        if (!member.equals(change.getFrom())
                || !entry.node().getSpec().getPool().equals(pool.getName())) {
            return;
        }
        PoolPhase from = member.getPhase();
        if (change.getTo() == PoolPhase.POOL_PHASE_STARTING && from == PoolPhase.POOL_PHASE_OFF && !entry.cordoned()) {
            txn.put(enter(txn, entry.node().toBuilder(), PoolPhase.POOL_PHASE_STARTING));
        } else if (change.getTo() == PoolPhase.POOL_PHASE_STOPPING
                && (mayStop(txn.state(), entry) || (from == PoolPhase.POOL_PHASE_OFF && !entry.cordoned()))) {
            Node.Builder node = entry.node().toBuilder();
            BootFaults.stopping(txn, entry, change, node.getStatusBuilder().getPoolMemberBuilder());
            stop(txn, pool, node, change.getFailed());
        } else if (change.getTo() == PoolPhase.POOL_PHASE_OFF
                && from == PoolPhase.POOL_PHASE_STOPPING
                && !entry.ready()
                && entry.allocations().isEmpty()) {
            off(txn, pool, entry.node());
        }
    }

    /** Whether a node holds nothing, and neither an operator nor a repair is at work on it. */
    public static boolean mayStop(ClusterState state, NodeEntry entry) {
        NodeStatus status = entry.node().getStatus();
        return switch (PoolMembers.phase(entry)) {
            case POOL_PHASE_STARTING, POOL_PHASE_STOPPING -> true;
            case POOL_PHASE_ON ->
                entry.allocations().isEmpty()
                        && (!entry.cordoned()
                                || (status.getCordon().getAutomatic()
                                        && status.getHealth().getRepairId() == 0
                                        && (status.getState() == NodeState.NODE_STATE_LOST
                                                || state.meta().getFeatureLevel() >= FeatureLevels.BOOT_FAULTS)));
            default -> false;
        };
    }

    private static void stop(StateTransaction txn, NodePool pool, Node.Builder node, boolean failed) {
        NodeStatus.Builder status = node.getStatusBuilder();
        if (status.getPoolMember().getPhase() != PoolPhase.POOL_PHASE_STOPPING) {
            enter(txn, node, PoolPhase.POOL_PHASE_STOPPING);
        }
        if (failed) {
            status.getPoolMemberBuilder().setFailedMillis(Math.max(1, txn.timeMillis()));
        }
        Closure.Builder closure = closure(pool.getName());
        if (txn.hasLevel(FeatureLevels.CLOSURES)) {
            Closures.put(status, closure, txn.timestampMillis());
        } else if (!status.hasCordon() || status.getCordon().getAutomatic()) {
            status.setCordon(Cordon.newBuilder()
                    .setPool(true)
                    .setPrincipal(Roles.LEADER)
                    .setSinceMillis(Math.max(1, txn.timestampMillis()))
                    .setReason(closure.getReason()));
        }
        txn.put(node);
    }

    /** Returns the closure of a node that this pool is switching off. */
    public static Closure.Builder closure(String pool) {
        return Closure.newBuilder()
                .setKind(ClosureKind.CLOSURE_KIND_POOL)
                .setPrincipal(Roles.LEADER)
                .setReason("pool " + pool + " is switching it off");
    }

    /** The node becomes a planned one, so that any machine may take its name. */
    private static void off(StateTransaction txn, NodePool pool, Node node) {
        if (!NodePools.names(pool).contains(node.getName())) {
            txn.add(new Change.NodeRemoved(node.getName()));
            return;
        }
        NodeStatus before = node.getStatus();
        NodeStatus.Builder status = NodeStatus.newBuilder()
                .setState(NodeState.NODE_STATE_PLANNED)
                .setEpoch(txn.index())
                .setRegisteredMillis(before.getRegisteredMillis())
                .addAllQuarantined(before.getQuarantinedList())
                .addAllDeviceFalls(before.getDeviceFallsList())
                .setPoolMember(before.getPoolMember());
        if (before.hasLabelOverrides()) {
            status.setLabelOverrides(before.getLabelOverrides());
        }
        if (txn.hasLevel(FeatureLevels.CLOSURES)) {
            Closures.set(status, before.getClosuresList().stream());
            Closures.remove(status, ClosureKind.CLOSURE_KIND_POOL, "");
            Closures.remove(status, ClosureKind.CLOSURE_KIND_HEALTH, "");
        } else if (before.hasCordon() && !before.getCordon().getPool()) {
            status.setCordon(before.getCordon());
        }
        txn.put(enter(txn, node.toBuilder().clearId().setStatus(status), PoolPhase.POOL_PHASE_OFF));
    }

    private static Node.Builder enter(StateTransaction txn, Node.Builder node, PoolPhase phase) {
        node.getStatusBuilder()
                .getPoolMemberBuilder()
                .setPhase(phase)
                .setIntent(txn.index())
                .setSinceMillis(txn.timeMillis());
        return node;
    }
}
