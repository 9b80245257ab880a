package io.surestate.statemachine.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/** Preconditions of every command that is about a node in one of its epochs. */
final class NodeCheck {
    private NodeCheck() {}

    /** Empty where the node exists and has this epoch. */
    static Optional<Outcome> refusal(StateTransaction txn, String name, long epoch) {
        Optional<Node> node =
                txn.state().node(name).filter(NodeEntry::registered).map(NodeEntry::node);
        if (node.isEmpty()) {
            return Optional.of(
                    Outcomes.rejected(ErrorCode.ERROR_CODE_NOT_FOUND, "node", name, "a node that registered"));
        }
        long present = node.get().getStatus().getEpoch();
        return epoch == present
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_STALE_EPOCH,
                        "epoch of node " + name,
                        Long.toString(epoch),
                        Long.toString(present)));
    }

    /** Empty if the node limit allows a node of this name. */
    static Optional<Outcome> tooMany(StateTransaction txn, String name) {
        int nodes = txn.state().counts().nodes();
        return txn.state().node(name).isPresent() || nodes < NodeLimits.NODES_MAX
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                        "nodes",
                        Integer.toString(nodes + 1),
                        "at most " + NodeLimits.NODES_MAX));
    }

    static Node node(StateTransaction txn, String name) {
        return txn.state().node(name).orElseThrow().node();
    }
}
