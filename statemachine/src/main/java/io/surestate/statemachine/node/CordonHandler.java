package io.surestate.statemachine.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.ChangeCordons;
import io.surestate.log.v1.ChangedCordons;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.UncordonNode;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.job.failure.NodeStarts;
import io.surestate.statemachine.pool.BootFaults;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/**
 * Cordons, drains, uncordons and undrains a node. A drain implies a cordon and ends only by undrain. Either replaces an automatic
 * cordon, and that of a rolling maintenance. Opening a node also forgets its failed starts, prologs, epilogs and repairs, and ends the probations of its devices; a failing check or a rolling maintenance keeps it cordoned. Idempotent.
 */
public final class CordonHandler {

    /** Changes each node that accepts it. Nominations and the scheduler see only the result for all of them. */
    public Outcome change(StateTransaction txn, Caller caller, ChangeCordons command) {
        if (!txn.hasLevel(FeatureLevels.BULK_CORDONS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.BULK_CORDONS);
        }
        ChangedCordons.Builder result = ChangedCordons.newBuilder();
        for (String node : command.getNodesList()) {
            Outcome outcome = command.hasCordon()
                    ? cordon(
                            txn,
                            caller,
                            command.getCordon().toBuilder().setNode(node).build())
                    : uncordon(
                            txn, command.getUncordon().toBuilder().setNode(node).build());
            if (outcome.hasRejected()) {
                result.setRefused(result.getRefused() + 1)
                        .setFirstRefusal(result.hasFirstRefusal() ? result.getFirstRefusal() : outcome.getRejected());
            } else {
                result.setAccepted(result.getAccepted() + 1);
            }
        }
        return result.getAccepted() == 0 && result.hasFirstRefusal()
                ? Outcome.newBuilder().setRejected(result.getFirstRefusal()).build()
                : Outcome.newBuilder().setChangedCordons(result).build();
    }

    public Outcome cordon(StateTransaction txn, Caller caller, CordonNode command) {
        long after = command.getDeadlineAfterMillis();
        if (after != 0 && (!command.getDrain() || after < 0 || after > NodeLimits.DRAIN_DEADLINE_MILLIS_MAX)) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "deadline",
                    Long.toString(after),
                    "with a drain, at most " + NodeLimits.DRAIN_DEADLINE_MILLIS_MAX + " milliseconds");
        }
        return refusal(txn, command.getNode(), command.getExpectedEpoch())
                .orElseGet(() -> cordon(txn, caller, command, NodeCheck.node(txn, command.getNode())));
    }

    private static Outcome cordon(StateTransaction txn, Caller caller, CordonNode command, Node node) {
        Cordon before = node.getStatus().getCordon();
        if (before.getDrain() && !command.getDrain() && !outlastsUncordon(before)) {
            return Outcomes.node(node);
        }
        long after = command.getDeadlineAfterMillis();
        Cordon.Builder cordon = Cordon.newBuilder()
                .setPrincipal(caller.principal())
                .setReason(command.getReason())
                .setSinceMillis(
                        Math.max(1, node.getStatus().hasCordon() ? before.getSinceMillis() : txn.timestampMillis()))
                .setDrain(command.getDrain())
                .setDeadlineMillis(after == 0 ? 0 : txn.timeMillis() + after);
        Node.Builder cordoned = node.toBuilder();
        cordoned.getStatusBuilder().setCordon(cordon);
        return put(txn, node, cordoned);
    }

    public Outcome uncordon(StateTransaction txn, UncordonNode command) {
        return refusal(txn, command.getNode(), command.getExpectedEpoch())
                .orElseGet(() -> uncordon(txn, command, NodeCheck.node(txn, command.getNode())));
    }

    private static Outcome uncordon(StateTransaction txn, UncordonNode command, Node node) {
        if (node.getStatus().getPoolMember().getPhase() == PoolPhase.POOL_PHASE_STOPPING) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "node " + node.getName(),
                    "is being switched off",
                    "a retry once it is off");
        }
        boolean drains = node.getStatus().getCordon().getDrain();
        if (node.getStatus().hasCordon()
                && !outlastsUncordon(node.getStatus().getCordon())
                && drains != command.getDrain()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "node " + node.getName(),
                    drains ? "is being drained" : "is cordoned, not drained",
                    drains ? "undrain, which ends the drain and the cordon" : "uncordon");
        }
        Node.Builder opened = node.toBuilder();
        NodeStatus.Builder status = opened.getStatusBuilder();
        if (!outlastsUncordon(status.getCordon())) {
            status.clearCordon();
        } else {
            status.getCordonBuilder().clearReplaced();
        }
        NodeStarts.clear(status);
        if (txn.hasLevel(FeatureLevels.UNCORDON_ENDS_PROBATION)) {
            Quarantines quarantines = NodeConditions.quarantinesOf(txn, node);
            quarantines.endUntil(Long.MAX_VALUE);
            quarantines.into(status);
        }
        BootFaults.reset(txn, opened);
        new HealthEdit(txn, status).reset().commit();
        return put(txn, node, opened);
    }

    private static boolean outlastsUncordon(Cordon cordon) {
        return cordon.getAutomatic() || !cordon.getMaintenance().isEmpty();
    }

    private static Outcome put(StateTransaction txn, Node node, Node.Builder changed) {
        return Outcomes.node(changed.getStatus().equals(node.getStatus()) ? node : txn.put(changed));
    }

    private static Optional<Outcome> refusal(StateTransaction txn, String name, long expectedEpoch) {
        Optional<NodeEntry> entry = txn.state().node(name);
        if (entry.isEmpty()) {
            return Optional.of(
                    Outcomes.rejected(ErrorCode.ERROR_CODE_NOT_FOUND, "node", name, "a node that registered"));
        }
        Node node = entry.get().node();
        if (!DomainNames.takesCordon(node)) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "state of node " + name,
                    "PLANNED",
                    "a node that registered; nothing is placed on a planned one"));
        }
        return expectedEpoch == 0 || expectedEpoch == node.getStatus().getEpoch()
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_STALE_EPOCH,
                        "epoch of node " + name,
                        Long.toString(expectedEpoch),
                        node.getStatus().getEpoch() + "; look at the node again"));
    }
}
