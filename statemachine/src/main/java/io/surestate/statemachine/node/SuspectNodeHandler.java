package io.surestate.statemachine.node;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SuspectNode;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;

/** Marks a node suspected after missed heartbeats: no new placements and no lease renewal until it is cleared. */
public final class SuspectNodeHandler {
    public Outcome decide(StateTransaction txn, SuspectNode command) {
        return NodeCheck.refusal(txn, command.getNode(), command.getEpoch())
                .orElseGet(() -> suspect(txn, NodeCheck.node(txn, command.getNode()), command.getReason()));
    }

    private static Outcome suspect(StateTransaction txn, Node node, String reason) {
        return switch (node.getStatus().getState()) {
            case NODE_STATE_SUSPECTED -> Outcomes.accepted();
            case NODE_STATE_READY -> {
                Node.Builder suspected = node.toBuilder();
                suspected
                        .getStatusBuilder()
                        .setState(NodeState.NODE_STATE_SUSPECTED)
                        .setSuspectedMillis(txn.timestampMillis())
                        .setSuspectedOffsetMillis(txn.wallOffsetMillis())
                        .setReason(reason.substring(0, Math.min(reason.length(), ApiLimits.REASON_CHARS_MAX)));
                txn.put(suspected);
                yield Outcomes.accepted();
            }
            default ->
                Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "state of node " + node.getName(),
                        node.getStatus().getState().name(),
                        "READY");
        };
    }
}
