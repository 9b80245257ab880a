package io.surestate.statemachine.node;

import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PlanNode;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.pool.PoolMembership;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/**
 * Registers planned nodes: nodes without an agent, never scheduled on, and taken over by the first agent of
 * that name. Idempotent.
 */
public final class PlannedNodesHandler {
    public Outcome plan(StateTransaction txn, PlanNode command) {
        return refusal(txn, command).orElseGet(() -> put(txn, command));
    }

    private static Optional<Outcome> refusal(StateTransaction txn, PlanNode command) {
        return Names.subdomainProblem("node", command.getNode())
                .or(() -> NodeSpecs.problem(command.getSpec()))
                .map(message -> Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message))
                .or(() -> taken(txn, command.getNode()))
                .or(() -> NodeCheck.tooMany(txn, command.getNode()));
    }

    private static Optional<Outcome> taken(StateTransaction txn, String name) {
        return txn.state()
                .node(name)
                .filter(NodeEntry::registered)
                .map(entry -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ALREADY_EXISTS, "node", name, "a name that no agent has registered"));
    }

    private static Outcome put(StateTransaction txn, PlanNode command) {
        Optional<Node> before = txn.state().node(command.getNode()).map(NodeEntry::node);
        Node.Builder planned = Node.newBuilder()
                .setName(command.getNode())
                .setSpec(command.getSpec())
                .setStatus(NodeStatus.newBuilder()
                        .setState(NodeState.NODE_STATE_PLANNED)
                        .setRegisteredMillis(txn.timestampMillis()));
        before.ifPresent(
                known -> LabelNodeHandler.override(planned, known.getStatus().getLabelOverrides()));
        PoolMembership.carryOver(txn, planned);
        return Outcomes.node(before.filter(known -> known.getSpec().equals(planned.getSpec()))
                .orElseGet(() -> txn.put(planned)));
    }
}
