package io.surestate.statemachine.node;

import io.surestate.api.node.Closures;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RemediateNode;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.health.Remediation;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/** Drains an unhealthy node, or records that its repair begins; the agent hears of a repair only from that record. */
public final class RemediateNodeHandler {

    public Outcome decide(StateTransaction txn, RemediateNode command) {
        Optional<Node> due = txn.state()
                .node(command.getNode())
                .filter(command.getRepair() ? Remediation::needsRepair : Remediation::needsDrain)
                .map(NodeEntry::node);
        if (due.isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "node",
                    command.getNode(),
                    "one that is due for a " + (command.getRepair() ? "repair" : "drain"));
        }
        if (command.getRepair()) {
            return Outcomes.node(HealthEdit.apply(txn, due.get(), HealthEdit::beginRepair));
        }
        Node.Builder drained = due.get().toBuilder();
        NodeStatus.Builder status = drained.getStatusBuilder();
        if (txn.hasLevel(FeatureLevels.CLOSURES)) {
            Closures.put(
                    status,
                    Remediation.closure(status).orElseThrow().toBuilder().setDrain(true),
                    txn.timestampMillis());
        } else {
            status.getCordonBuilder().setDrain(true);
        }
        return Outcomes.node(txn.put(drained));
    }
}
