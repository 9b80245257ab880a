package io.surestate.statemachine.node;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.log.v1.LoseNode;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.NodeWaits;
import io.surestate.statemachine.job.TaskReports;
import java.util.List;

/**
 * Marks a suspected node lost after its lease and margin expired. Its watchdog has killed all tasks with policy STOP;
 * tasks with KEEP may still run and keep their allocations.
 */
public final class LoseNodeHandler {
    private final TaskReports reports = new TaskReports();

    public Outcome decide(StateTransaction txn, LoseNode command) {
        return NodeCheck.refusal(txn, command.getNode(), command.getEpoch())
                .orElseGet(() -> lose(txn, NodeCheck.node(txn, command.getNode())));
    }

    private Outcome lose(StateTransaction txn, Node node) {
        if (node.getStatus().getState() == NodeState.NODE_STATE_LOST) {
            return Outcomes.accepted();
        }
        if (node.getStatus().getState() != NodeState.NODE_STATE_SUSPECTED) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "state of node " + node.getName(),
                    node.getStatus().getState().name(),
                    "SUSPECTED");
        }
        long due = Leases.lossDueMillis(txn.state().meta(), node.getStatus());
        return txn.timeMillis() < due
                ? Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "cluster time",
                        Long.toString(txn.timeMillis()),
                        due + " or later, the end of lease and margin of node " + node.getName())
                : abandon(txn, node);
    }

    private Outcome abandon(StateTransaction txn, Node node) {
        Node.Builder lost = node.toBuilder();
        lost.getStatusBuilder().setState(NodeState.NODE_STATE_LOST);
        txn.put(lost);
        NodeWaits.begin(txn, node.getName());
        List<Allocation> dead = txn.state().node(node.getName()).orElseThrow().allocations().stream()
                .filter(TaskReports::mayRun)
                .filter(allocation -> allocation.getOnLeaseEnd() == LeaseEnd.LEASE_END_STOP)
                .toList();
        reports.lose(txn, dead, "node " + node.getName() + " lost");
        return Outcomes.accepted();
    }
}
