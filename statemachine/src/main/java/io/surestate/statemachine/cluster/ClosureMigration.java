package io.surestate.statemachine.cluster;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.maintenance.InferredUpdates;
import io.surestate.statemachine.pool.ScalePoolHandler;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.NodeEntry;

/** Stores the closures of each node and the records of each maintenance, in the entry that raises the level to {@link FeatureLevels#CLOSURES}. */
final class ClosureMigration {
    private ClosureMigration() {}

    static void run(StateTransaction txn) {
        txn.state().cordonedNodes().stream().map(NodeEntry::node).forEach(node -> migrate(txn, node));
        ResourceKinds.MAINTENANCE.in(txn.state()).values().stream()
                .filter(maintenance -> !Maintenances.isFinished(maintenance))
                .forEach(maintenance -> migrate(txn, maintenance));
    }

    /** The single cordon may have hidden those of the node's pool and health. */
    private static void migrate(StateTransaction txn, Node node) {
        NodeStatus.Builder status = node.getStatus().toBuilder();
        Closures.set(status, Closures.of(status).stream());
        if (status.getPoolMember().getPhase() == PoolPhase.POOL_PHASE_STOPPING) {
            Closures.put(status, ScalePoolHandler.closure(node.getSpec().getPool()), txn.timestampMillis());
        }
        new HealthEdit(txn, status).commit();
        txn.put(node.toBuilder().setStatus(status));
    }

    /** The new revision refuses a step that the leader has planned at the lower level. */
    private static void migrate(StateTransaction txn, Maintenance maintenance) {
        Maintenance.Builder migrated = maintenance.toBuilder();
        migrated.getStatusBuilder()
                .setRevision(txn.index())
                .getBatchesBuilderList()
                .forEach(batch -> InferredUpdates.addTo(batch, txn.state()));
        txn.add(ResourceKinds.MAINTENANCE.change(migrated.build()));
    }
}
