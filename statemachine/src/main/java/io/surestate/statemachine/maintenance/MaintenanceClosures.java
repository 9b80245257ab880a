package io.surestate.statemachine.maintenance;

import io.surestate.api.Roles;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.node.Closures;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.log.v1.ChangedCordon;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/** Adds, removes and hands over the closures of a rolling maintenance. */
public final class MaintenanceClosures {
    private MaintenanceClosures() {}

    /** Returns whether the change would alter the node. */
    public static boolean hasEffect(ClusterState state, String maintenance, ChangedCordon change) {
        boolean single = state.meta().getFeatureLevel() < FeatureLevels.CLOSURES;
        return state.node(change.getNode())
                .map(NodeEntry::node)
                .filter(node -> single
                        ? !SingleCordons.after(maintenance, node, change)
                                .orElse(Cordon.getDefaultInstance())
                                .equals(node.getStatus().getCordon())
                        : !after(maintenance, node, change, 0).equals(node.getStatus()))
                .isPresent();
    }

    /** Unlike an uncordon, the removal of a closure ends no probation. */
    public static void change(StateTransaction txn, String maintenance, ChangedCordon change) {
        txn.state().node(change.getNode()).map(NodeEntry::node).ifPresent(node -> {
            NodeStatus changed = txn.hasLevel(FeatureLevels.CLOSURES)
                    ? after(maintenance, node, change, txn.timestampMillis())
                    : withSingleCordon(txn, node, SingleCordons.after(maintenance, node, change));
            if (!changed.equals(node.getStatus())) {
                txn.put(node.toBuilder().setStatus(changed));
            }
        });
    }

    private static NodeStatus after(String maintenance, Node node, ChangedCordon change, long timestampMillis) {
        NodeStatus.Builder status = node.getStatus().toBuilder();
        Cordon wanted = change.getCordon();
        boolean handsOver = wanted.getMaintenance().isEmpty();
        if (handsOver) {
            Closures.remove(status, ClosureKind.CLOSURE_KIND_MAINTENANCE, maintenance);
        }
        // One uncordon removes all closures that were handed over, so a further one would only add its reason.
        boolean isNeedless = handsOver
                && status.getClosuresList().stream()
                                .filter(Closure::getHandedOver)
                                .count()
                        >= NodeLimits.CLOSURES_MAX / 2;
        if (change.hasCordon() && DomainNames.takesCordon(node) && !isNeedless) {
            Closure.Builder closure = Closure.newBuilder()
                    .setKind(ClosureKind.CLOSURE_KIND_MAINTENANCE)
                    .setOwner(maintenance)
                    .setPrincipal(Roles.LEADER)
                    .setReason(wanted.getReason())
                    .setDrain(wanted.getDrain())
                    .setDeadlineMillis(wanted.getDeadlineMillis())
                    .setHandedOver(handsOver);
            Closures.put(status, closure, timestampMillis);
        }
        return status.build();
    }

    /** A node that loses its cordon gets the automatic one if it is unhealthy. */
    private static NodeStatus withSingleCordon(StateTransaction txn, Node node, Optional<Cordon> next) {
        NodeStatus.Builder status = node.getStatus().toBuilder();
        if (next.isPresent()) {
            long since = status.hasCordon() ? status.getCordon().getSinceMillis() : txn.timestampMillis();
            status.setCordon(next.get().toBuilder().setSinceMillis(Math.max(1, since)));
        } else {
            new HealthEdit(txn, status.clearCordon()).commit();
        }
        return status.build();
    }

    /** Removes the closures of a deleted maintenance. It hands over the nodes of a batch whose repair is unfinished or has failed. */
    public static void endAll(StateTransaction txn, Maintenance deleted) {
        for (MaintenanceBatch batch : deleted.getStatus().getBatchesList()) {
            for (String node : batch.getNodesList()) {
                ChangedCordon.Builder change = ChangedCordon.newBuilder().setNode(node);
                if (Maintenances.isClosed(batch)) {
                    change.getCordonBuilder()
                            .setReason("maintenance " + deleted.getName() + " was deleted during its repair");
                }
                txn.state()
                        .node(node)
                        .flatMap(entry -> Maintenances.closure(entry.node().getStatus(), deleted.getName()))
                        .ifPresent(closure -> change(txn, deleted.getName(), change.build()));
            }
        }
    }
}
