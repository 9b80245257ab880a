package io.surestate.statemachine.maintenance;

import io.surestate.api.Roles;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.log.v1.ChangedCordon;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;

/** Sets and ends the cordons of a rolling maintenance. It never touches those of an operator, a pool or another maintenance. */
public final class MaintenanceCordons {
    private MaintenanceCordons() {}

    /** Returns whether the maintenance may replace what cordon the node has. */
    public static boolean mayChange(String maintenance, Node node) {
        Cordon present = node.getStatus().getCordon();
        return DomainNames.takesCordon(node)
                && (!node.getStatus().hasCordon()
                        || present.getAutomatic()
                        || present.getMaintenance().equals(maintenance));
    }

    /** A node that loses its cordon gets the automatic one if it is unhealthy. Unlike an uncordon, this ends no probation. */
    public static void change(StateTransaction txn, String maintenance, ChangedCordon change) {
        txn.state()
                .node(change.getNode())
                .map(NodeEntry::node)
                .filter(node -> mayChange(maintenance, node))
                .ifPresent(node -> change(txn, node, change));
    }

    private static void change(StateTransaction txn, Node node, ChangedCordon change) {
        Node.Builder changed = node.toBuilder();
        NodeStatus.Builder status = changed.getStatusBuilder();
        if (change.hasCordon()) {
            long since = status.hasCordon() ? status.getCordon().getSinceMillis() : txn.timestampMillis();
            status.setCordon(
                    change.getCordon().toBuilder().setPrincipal(Roles.LEADER).setSinceMillis(Math.max(1, since)));
        } else if (!status.getCordon().getAutomatic()) {
            new HealthEdit(txn, status.clearCordon()).commit();
        }
        if (!changed.getStatus().equals(node.getStatus())) {
            txn.put(changed);
        }
    }

    /** Ends the cordons of a deleted maintenance. A node whose repair is unfinished or has failed keeps an ordinary cordon instead. */
    public static void endAll(StateTransaction txn, Maintenance deleted) {
        for (MaintenanceBatch batch : deleted.getStatus().getBatchesList()) {
            for (String node : batch.getNodesList()) {
                ChangedCordon.Builder change = ChangedCordon.newBuilder().setNode(node);
                if (Maintenances.isClosed(batch)) {
                    change.getCordonBuilder()
                            .setReason("maintenance " + deleted.getName() + " was deleted during its repair");
                }
                if (isCordonedBy(txn.state(), deleted.getName(), node)) {
                    change(txn, deleted.getName(), change.build());
                }
            }
        }
    }

    private static boolean isCordonedBy(ClusterState state, String maintenance, String node) {
        return state.node(node)
                .filter(entry ->
                        entry.node().getStatus().getCordon().getMaintenance().equals(maintenance))
                .isPresent();
    }
}
