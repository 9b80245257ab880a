package io.surestate.statemachine.maintenance;

import io.surestate.api.Roles;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.CordonOrBuilder;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.ReplacedCordon;
import io.surestate.log.v1.ChangedCordon;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/**
 * Sets and ends the cordons of a rolling maintenance. It replaces an operator's cordon only by a drain, and restores it afterwards. It
 * never touches that of a pool or of another maintenance.
 */
public final class MaintenanceCordons {
    private MaintenanceCordons() {}

    /** Returns the cordon that the node has after the change. If it had none, the result has no time yet. */
    public static Optional<Cordon> after(String maintenance, Node node, ChangedCordon change) {
        Optional<Cordon> present = Optional.of(node.getStatus().getCordon())
                .filter(any -> node.getStatus().hasCordon());
        Optional<Cordon> wanted = Optional.of(change.getCordon())
                .filter(any -> change.hasCordon())
                .map(cordon -> cordon.toBuilder()
                        .setPrincipal(Roles.LEADER)
                        .setSinceMillis(node.getStatus().getCordon().getSinceMillis())
                        .build());
        if (!DomainNames.takesCordon(node)) {
            return present;
        }
        if (present.isEmpty() || present.get().getAutomatic()) {
            return wanted.or(() -> present);
        }
        Cordon old = present.get();
        Optional<Cordon.Builder> drain = wanted.filter(Cordon::getDrain).map(Cordon::toBuilder);
        if (old.getMaintenance().equals(maintenance)) {
            return old.hasReplaced()
                    ? drain.map(next -> next.setReplaced(old.getReplaced()).build())
                            .or(() -> Optional.of(restored(old)))
                    : wanted;
        }
        return drain.filter(next -> !old.getPool() && old.getMaintenance().isEmpty() && isStricter(next, old))
                .map(next -> next.setReplaced(saved(old)).build())
                .or(() -> present);
    }

    private static boolean isStricter(CordonOrBuilder drain, Cordon other) {
        long deadline = drain.getDeadlineMillis();
        return !other.getDrain()
                || (deadline != 0 && (other.getDeadlineMillis() == 0 || deadline < other.getDeadlineMillis()));
    }

    private static ReplacedCordon saved(Cordon cordon) {
        return ReplacedCordon.newBuilder()
                .setPrincipal(cordon.getPrincipal())
                .setReason(cordon.getReason())
                .setDrain(cordon.getDrain())
                .setDeadlineMillis(cordon.getDeadlineMillis())
                .build();
    }

    private static Cordon restored(Cordon cordon) {
        ReplacedCordon saved = cordon.getReplaced();
        return Cordon.newBuilder()
                .setPrincipal(saved.getPrincipal())
                .setReason(saved.getReason())
                .setSinceMillis(cordon.getSinceMillis())
                .setDrain(saved.getDrain())
                .setDeadlineMillis(saved.getDeadlineMillis())
                .build();
    }

    /** A node that loses its cordon gets the automatic one if it is unhealthy. Unlike an uncordon, this ends no probation. */
    public static void change(StateTransaction txn, String maintenance, ChangedCordon change) {
        txn.state().node(change.getNode()).map(NodeEntry::node).ifPresent(node -> {
            Node.Builder changed = node.toBuilder();
            NodeStatus.Builder status = changed.getStatusBuilder();
            Optional<Cordon> next = after(maintenance, node, change);
            if (next.isPresent()) {
                long since = status.hasCordon() ? status.getCordon().getSinceMillis() : txn.timestampMillis();
                status.setCordon(next.get().toBuilder().setSinceMillis(Math.max(1, since)));
            } else {
                new HealthEdit(txn, status.clearCordon()).commit();
            }
            if (!changed.getStatus().equals(node.getStatus())) {
                txn.put(changed);
            }
        });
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
