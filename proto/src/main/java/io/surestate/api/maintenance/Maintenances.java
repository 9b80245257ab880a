package io.surestate.api.maintenance;

import io.surestate.api.node.Closures;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatchOrBuilder;
import io.surestate.api.v1.MaintenancePhase;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodeStatusOrBuilder;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the status of a rolling maintenance. Apply uses these functions, so a change needs a feature level. */
public final class Maintenances {
    private Maintenances() {}

    public static boolean isFinished(Maintenance maintenance) {
        MaintenancePhase phase = maintenance.getStatus().getPhase();
        return phase == MaintenancePhase.MAINTENANCE_PHASE_COMPLETED
                || phase == MaintenancePhase.MAINTENANCE_PHASE_CANCELLED;
    }

    /** Returns whether the batch counts towards {@code maxUnavailable}. */
    public static boolean isUnavailable(MaintenanceBatchOrBuilder batch) {
        return batch.getPhase() == BatchPhase.BATCH_PHASE_EMPTYING || isClosed(batch);
    }

    /** Returns whether the batch's repair has begun, and its nodes have not returned. */
    public static boolean isClosed(MaintenanceBatchOrBuilder batch) {
        return isInRepair(batch) || batch.getPhase() == BatchPhase.BATCH_PHASE_FAILED;
    }

    /** Returns whether the batch's repair has begun, and has no result yet. */
    public static boolean isInRepair(MaintenanceBatchOrBuilder batch) {
        return batch.getPhase() == BatchPhase.BATCH_PHASE_REPAIRING
                || batch.getPhase() == BatchPhase.BATCH_PHASE_CHECKING;
    }

    /** Returns whether the node runs the repair of a maintenance, which expects it to reboot and fails if it does not return. */
    public static boolean isRepairing(NodeStatus node) {
        String ordering = node.getHealth().getMaintenance();
        return !ordering.isEmpty() && closure(node, ordering).isPresent();
    }

    /** Returns the closure that a maintenance has on a node and will remove itself. */
    public static Optional<Closure> closure(NodeStatusOrBuilder node, String maintenance) {
        return Closures.find(node, ClosureKind.CLOSURE_KIND_MAINTENANCE, maintenance);
    }

    public static Stream<String> nodes(Maintenance maintenance) {
        return maintenance.getStatus().getBatchesList().stream().flatMap(batch -> batch.getNodesList().stream());
    }

    /** Returns the name of the reservation of the batch with this index. A stored reservation cannot have a dot in its name. */
    public static String reservation(Maintenance maintenance, int index) {
        return maintenance.getName() + "." + (index + 1);
    }

    /** Returns a word such as {@code EMPTYING}. */
    public static String word(BatchPhase phase) {
        return phase.name().replace("BATCH_PHASE_", "");
    }

    /** Returns the name under which people see a batch: that of its domain, or of its only node. */
    public static String name(MaintenanceBatchOrBuilder batch, ShortNames domains) {
        return batch.getDomain().isEmpty() ? batch.getNodes(0) : domains.of(batch.getDomain());
    }
}
