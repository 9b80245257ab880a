package io.surestate.statemachine.maintenance;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.NodeBaseline;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.NodeUpdate;
import io.surestate.api.v1.UpdateState;
import io.surestate.statemachine.state.ClusterState;
import java.util.Set;
import java.util.stream.Collectors;

/** Infers the records of a batch from its nodes, since none are stored below feature level 14. Apply uses it when the level rises. */
public final class InferredUpdates {
    private InferredUpdates() {}

    public static void addTo(MaintenanceBatch.Builder batch, ClusterState state) {
        if (!Maintenances.isClosed(batch)) {
            return;
        }
        Set<String> ordered =
                batch.getBaselinesList().stream().map(NodeBaseline::getNode).collect(Collectors.toUnmodifiableSet());
        for (String node : batch.getNodesList()) {
            NodeUpdate.Builder update = batch.addUpdatesBuilder().setNode(node);
            NodeHealth health = state.node(node)
                    .map(entry -> entry.node().getStatus().getHealth())
                    .orElse(NodeHealth.getDefaultInstance());
            if (!ordered.contains(node)) {
                update.setState(UpdateState.UPDATE_STATE_MISSED).setMessage("it was down or skipped");
            } else if (health.getRepairId() != 0) {
                update.setState(UpdateState.UPDATE_STATE_ORDERED);
            } else if (!health.getRepairError().isEmpty()) {
                update.setState(UpdateState.UPDATE_STATE_FAILED)
                        .setMessage("the repair hook failed: " + health.getRepairError());
            } else if (health.getRepairsMax() == 0
                    || (batch.getPhase() == BatchPhase.BATCH_PHASE_FAILED
                            && batch.getFailedList().contains(node))) {
                // An uncordon may have removed the error.
                update.setState(UpdateState.UPDATE_STATE_FAILED).setMessage("the result of its repair hook is unknown");
            } else {
                update.setState(UpdateState.UPDATE_STATE_PASSED);
            }
        }
    }
}
