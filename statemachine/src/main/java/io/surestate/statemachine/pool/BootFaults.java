package io.surestate.statemachine.pool;

import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.PoolChange;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.Optional;

/** Records in a pool's member what was wrong with it. Does nothing below its feature level. */
public final class BootFaults {
    private BootFaults() {}

    /** Remembers the hardware that a member had before, for as long as it registers with less. */
    public static void registered(StateTransaction txn, Optional<NodeEntry> before, Node.Builder node) {
        if (!txn.hasLevel(FeatureLevels.BOOT_FAULTS) || !node.getStatus().hasPoolMember() || before.isEmpty()) {
            return;
        }
        PoolMember.Builder member = node.getStatusBuilder().getPoolMemberBuilder();
        member.clearRedescribed();
        NodePool pool = PoolMembers.pools(txn.state()).get(node.getSpec().getPool());
        if (pool != null && pool.hasTemplate() && !BootHistory.hasBooted(before.get())) {
            return;
        }
        NodeSpec earlier =
                member.hasEarlier() ? member.getEarlier() : before.get().node().getSpec();
        if (NodeSize.of(node.getSpec()).hasLostSince(NodeSize.of(earlier))) {
            member.setEarlier(NodeTemplates.like(earlier));
        } else {
            member.clearEarlier();
        }
    }

    /** When a node that is on is to be switched off. */
    static void stopping(StateTransaction txn, NodeEntry entry, PoolChange change, PoolMember.Builder member) {
        if (!txn.hasLevel(FeatureLevels.BOOT_FAULTS) || member.getPhase() != PoolPhase.POOL_PHASE_ON) {
            return;
        }
        member.setAttested(entry.attested());
        if (change.hasFault()) {
            member.setFault(change.getFault()).setFaults(change.getFaults());
        } else if (!member.hasFault()) {
            member.clearFaults();
        }
    }

    /** Faults were judged by the old template, and the operator may have changed the machines with it. */
    static void templateChanged(StateTransaction txn, Node.Builder node) {
        if (txn.hasLevel(FeatureLevels.BOOT_FAULTS) && node.getStatus().hasPoolMember()) {
            node.getStatusBuilder()
                    .getPoolMemberBuilder()
                    .clearFault()
                    .clearFaults()
                    .clearEarlier()
                    .setRedescribed(node.getStatus().getState() == NodeState.NODE_STATE_PLANNED);
        }
    }

    static void retry(StateTransaction txn, NodePool pool, String name) {
        txn.state()
                .node(name)
                .filter(entry -> entry.node().getSpec().getPool().equals(pool.getName()))
                .filter(entry -> PoolMembers.member(entry).hasFault()
                        && PoolMembers.member(entry).getFault().getRetryMillis() <= txn.timeMillis())
                .ifPresent(entry -> {
                    Node.Builder node = entry.node().toBuilder();
                    node.getStatusBuilder().getPoolMemberBuilder().clearFault();
                    txn.put(node);
                });
    }

    /** An operator has uncordoned the node: it is tried again at once, and its pool's backoff ends. */
    public static void reset(StateTransaction txn, Node.Builder node) {
        if (!txn.hasLevel(FeatureLevels.BOOT_FAULTS) || !node.getStatus().hasPoolMember()) {
            return;
        }
        PoolMember.Builder member = node.getStatusBuilder()
                .getPoolMemberBuilder()
                .clearFault()
                .clearFaults()
                .clearFailedMillis();
        if (member.getPhase() == PoolPhase.POOL_PHASE_ON) {
            // The operator accepts the hardware that it has now.
            member.clearEarlier();
        }
        NodePool pool = PoolMembers.pools(txn.state()).get(node.getSpec().getPool());
        if (pool != null && pool.getStatus().getBackoffUntilMillis() != 0) {
            ScalePoolHandler.setStatus(
                    txn,
                    pool,
                    pool.getStatus().toBuilder().clearBackoffUntilMillis().build());
        }
    }
}
