package io.surestate.statemachine.node;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RemoveNode;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/** Forgets a planned node, or a lost one that holds nothing. Removal proves nothing about tasks, so it frees nothing. */
public final class RemoveNodeHandler {

    public Outcome decide(StateTransaction txn, RemoveNode command) {
        boolean lostToo = txn.hasLevel(FeatureLevels.NODE_HEALTH);
        Optional<NodeEntry> entry = txn.state().node(command.getNode());
        if (entry.isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_NOT_FOUND,
                    "node",
                    command.getNode(),
                    lostToo ? "the name of a node" : "the name of a planned node");
        }
        Node node = entry.get().node();
        if (node.getStatus().hasPoolMember()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "pool of node " + node.getName(),
                    node.getSpec().getPool(),
                    "none with a provider; change the pool, or cordon the node to keep it off");
        }
        NodeState state = node.getStatus().getState();
        if (entry.get().registered() && !(lostToo && state == NodeState.NODE_STATE_LOST)) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "state of node " + node.getName(),
                    state.name().replace("NODE_STATE_", ""),
                    lostToo
                            ? "LOST or PLANNED; drain it, stop its agent and wait for its lease to end"
                            : "PLANNED; a node with an agent is not removed");
        }
        if (!entry.get().allocations().isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "allocations on node " + node.getName(),
                    Integer.toString(entry.get().allocations().size()),
                    "none; once the machine is off: ssctl node fence " + node.getName() + " --powered-off");
        }
        txn.add(new Change.NodeRemoved(node.getName()));
        return Outcomes.node(node);
    }
}
