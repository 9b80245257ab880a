package io.surestate.testkit.check;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.NodeStatus;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks what every state must satisfy while rolling maintenances run. Pure. */
public final class MaintenanceRules {
    private MaintenanceRules() {}

    public static Optional<String> problem(ClusterState state) {
        Map<String, Maintenance> all = ResourceKinds.MAINTENANCE.in(state);
        return Stream.concat(
                        all.values().stream().map(MaintenanceRules::ofMaintenance),
                        state.nodes().stream().map(node -> ofNode(node, all)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** It assumes that nobody has lowered {@code maxUnavailable}. */
    private static Optional<String> ofMaintenance(Maintenance maintenance) {
        List<MaintenanceBatch> batches = maintenance.getStatus().getBatchesList();
        long emptying = count(batches, BatchPhase.BATCH_PHASE_EMPTYING);
        long failed = count(batches, BatchPhase.BATCH_PHASE_FAILED);
        long repairing =
                count(batches, BatchPhase.BATCH_PHASE_REPAIRING) + count(batches, BatchPhase.BATCH_PHASE_CHECKING);
        String name = "maintenance " + maintenance.getName();
        if (emptying + repairing + failed > maintenance.getMaxUnavailable()) {
            return Optional.of(name + " has too many batches out: " + batches);
        }
        if (failed > 0 && emptying > 0) {
            return Optional.of(name + " goes on after a failure: " + batches);
        }
        return emptying == maintenance.getStatus().getReservationsCount()
                ? Optional.empty()
                : Optional.of(name + " has not one reservation for each emptying batch: " + maintenance.getStatus());
    }

    private static long count(List<MaintenanceBatch> batches, BatchPhase phase) {
        return batches.stream().filter(batch -> batch.getPhase() == phase).count();
    }

    private static Optional<String> ofNode(NodeEntry node, Map<String, Maintenance> all) {
        NodeStatus status = node.node().getStatus();
        String name = "node " + node.node().getName();
        if (status.getHealth().getRepairId() != 0
                && !(node.cordoned() && node.allocations().isEmpty())) {
            return Optional.of(name + " is repaired while it is open or has allocations");
        }
        return status.getClosuresList().stream()
                .filter(closure ->
                        closure.getKind() == ClosureKind.CLOSURE_KIND_MAINTENANCE && !closure.getHandedOver())
                .map(Closure::getOwner)
                .filter(owner -> !isOut(node, owner, all))
                .findFirst()
                .map(owner -> name + " has a closure that maintenance " + owner + " has forgotten");
    }

    private static boolean isOut(NodeEntry node, String owner, Map<String, Maintenance> all) {
        return Optional.ofNullable(all.get(owner)).filter(one -> !Maintenances.isFinished(one)).stream()
                .flatMap(one -> one.getStatus().getBatchesList().stream())
                .anyMatch(batch -> Maintenances.isUnavailable(batch)
                        && batch.getNodesList().contains(node.node().getName()));
    }
}
