package io.surestate.statemachine.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.Closures;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Closure;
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
 * Adds and removes the closures of operators, programs and domains. A drain implies a cordon and ends only by undrain. Removing a closure
 * also forgets the node's failed starts, and ends the probations of its devices. Idempotent.
 */
public final class CordonHandler {

    /** Changes each node that accepts it. Nominations and the scheduler see only the result for all of them. */
    public Outcome change(StateTransaction txn, Caller caller, ChangeCordons command) {
        if (!txn.hasLevel(FeatureLevels.BULK_CORDONS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.BULK_CORDONS);
        }
        ChangedCordons.Builder result = ChangedCordons.newBuilder();
        for (int index = 0; index < command.getNodesCount(); index++) {
            String node = command.getNodes(index);
            String owner = index < command.getOwnersCount() ? command.getOwners(index) : "";
            Outcome outcome = command.hasCordon()
                    ? cordon(
                            txn,
                            caller,
                            command.getCordon().toBuilder()
                                    .setNode(node)
                                    .setOwner(owner)
                                    .build())
                    : uncordon(
                            txn,
                            command.getUncordon().toBuilder()
                                    .setNode(node)
                                    .setOwner(owner)
                                    .build());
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
        if (!txn.hasLevel(FeatureLevels.CLOSURES) && !command.getDrain() && has(txn, node, "", true)) {
            return Outcomes.node(node);
        }
        if (!has(txn, node, command.getOwner(), command.getDrain())
                && node.getStatus().getClosuresCount() >= NodeLimits.CLOSURES_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "closures of node " + node.getName(),
                    Integer.toString(node.getStatus().getClosuresCount()),
                    "fewer than " + NodeLimits.CLOSURES_MAX + "; ssctl get node lists them");
        }
        long deadline = command.getDeadlineAfterMillis() == 0 ? 0 : txn.timeMillis() + command.getDeadlineAfterMillis();
        Node.Builder cordoned = node.toBuilder();
        NodeStatus.Builder status = cordoned.getStatusBuilder();
        if (txn.hasLevel(FeatureLevels.CLOSURES)) {
            Closure.Builder closure = Closure.newBuilder()
                    .setKind(Closures.kindOf(command.getOwner()))
                    .setOwner(command.getOwner())
                    .setPrincipal(caller.principal())
                    .setReason(command.getReason())
                    .setDrain(command.getDrain())
                    .setDeadlineMillis(deadline);
            Closures.put(status, closure, txn.timestampMillis());
            absorbCordon(status, command.getOwner());
        } else {
            status.setCordon(Cordon.newBuilder()
                    .setPrincipal(caller.principal())
                    .setReason(command.getReason())
                    .setSinceMillis(Math.max(
                            1, status.hasCordon() ? status.getCordon().getSinceMillis() : txn.timestampMillis()))
                    .setDrain(command.getDrain())
                    .setDeadlineMillis(deadline));
        }
        return put(txn, node, cordoned);
    }

    /** A drain takes the place of its owner's cordon, unless that has a reason of its own and must outlast it. */
    private static void absorbCordon(NodeStatus.Builder status, String owner) {
        Closures.requestedBy(status, owner, true)
                .flatMap(drain -> Closures.requestedBy(status, owner, false)
                        .filter(cordon -> cordon.getReason().isEmpty()
                                || cordon.getReason().equals(drain.getReason())))
                .ifPresent(cordon -> Closures.removeIf(status, cordon::equals));
    }

    /** Returns whether the owner has a drain, or else a cordon, on the node. */
    private static boolean has(StateTransaction txn, Node node, String owner, boolean drain) {
        NodeStatus status = node.getStatus();
        return txn.hasLevel(FeatureLevels.CLOSURES)
                ? Closures.requestedBy(status, owner, drain).isPresent()
                : status.hasCordon()
                        && !outlastsUncordon(status.getCordon())
                        && status.getCordon().getDrain() == drain;
    }

    public Outcome uncordon(StateTransaction txn, UncordonNode command) {
        return refusal(txn, command.getNode(), command.getExpectedEpoch())
                .orElseGet(() -> uncordon(txn, command, NodeCheck.node(txn, command.getNode())));
    }

    private static Outcome uncordon(StateTransaction txn, UncordonNode command, Node node) {
        // With an uncordon by name, the operator says that the node has been seen to.
        boolean acknowledges =
                !txn.hasLevel(FeatureLevels.CLOSURES) || (command.getOwner().isEmpty() && !command.getDrain());
        if (acknowledges && node.getStatus().getPoolMember().getPhase() == PoolPhase.POOL_PHASE_STOPPING) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "node " + node.getName(),
                    "is being switched off",
                    "a retry once it is off");
        }
        boolean drains = !command.getDrain();
        if (has(txn, node, command.getOwner(), drains) && !has(txn, node, command.getOwner(), command.getDrain())) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "node " + node.getName(),
                    drains ? "is being drained" : "is cordoned, not drained",
                    drains ? "undrain, which ends the drain and the cordon" : "uncordon");
        }
        Node.Builder opened = node.toBuilder();
        NodeStatus.Builder status = opened.getStatusBuilder();
        if (txn.hasLevel(FeatureLevels.CLOSURES)) {
            Closures.requestedBy(status, command.getOwner(), command.getDrain())
                    .ifPresent(own -> Closures.removeIf(status, own::equals));
            Closures.removeIf(status, closure -> acknowledges && closure.getHandedOver());
        } else if (outlastsUncordon(status.getCordon())) {
            status.getCordonBuilder().clearReplaced();
        } else {
            status.clearCordon();
        }
        NodeStarts.clear(status);
        if (txn.hasLevel(FeatureLevels.UNCORDON_ENDS_PROBATION)) {
            Quarantines quarantines = NodeConditions.quarantinesOf(txn, node);
            quarantines.endUntil(Long.MAX_VALUE);
            quarantines.into(status);
        }
        if (acknowledges) {
            BootFaults.reset(txn, opened);
            new HealthEdit(txn, status).reset().commit();
        }
        return put(txn, node, opened);
    }

    /** Below {@link FeatureLevels#CLOSURES} a node has one cordon, and an operator replaces or removes any other than these. */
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
