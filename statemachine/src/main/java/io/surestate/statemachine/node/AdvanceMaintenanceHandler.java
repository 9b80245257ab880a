package io.surestate.statemachine.node;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceStatus;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.health.Remediation;
import io.surestate.statemachine.maintenance.MaintenanceClosures;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/** Stores the status of a rolling maintenance, changes its cordons and begins its repairs, all at once or not at all. */
public final class AdvanceMaintenanceHandler {
    public Outcome decide(StateTransaction txn, AdvanceMaintenance command) {
        if (!txn.hasLevel(FeatureLevels.MAINTENANCE)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.MAINTENANCE);
        }
        Maintenance before = ResourceKinds.MAINTENANCE.in(txn.state()).get(command.getName());
        if (before == null || before.getStatus().getRevision() != command.getSeenRevision()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_GENERATION_MISMATCH,
                    "maintenance",
                    command.getName(),
                    "one at revision " + command.getSeenRevision());
        }
        StateTransaction trial = txn.branch();
        command.getCordonsList().forEach(change -> MaintenanceClosures.change(trial, command.getName(), change));
        for (String name : command.getRepairsList()) {
            // A job may have started since the leader decided.
            Optional<NodeEntry> node =
                    trial.state().node(name).filter(entry -> entry.cordoned() && Remediation.canBeRepaired(entry));
            if (node.isEmpty()) {
                return Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE, "node", name, "one that is ready, cordoned and empty");
            }
            HealthEdit.apply(trial, node.get().node(), health -> health.beginMaintenance(command.getName()));
        }
        MaintenanceStatus.Builder status = command.getStatus().toBuilder()
                .addAllBatches(before.getStatus().getBatchesList())
                .setRevision(txn.index());
        command.getBatchesList().forEach(changed -> status.setBatches(changed.getIndex(), changed.getBatch()));
        // The object's own revision stays, so that a put with an expected revision does not race with the leader.
        trial.add(ResourceKinds.MAINTENANCE.change(
                before.toBuilder().setStatus(status).build()));
        txn.take(trial);
        return Outcomes.accepted();
    }
}
