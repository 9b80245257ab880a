package io.surestate.operator.node;

import io.surestate.api.v1.Cordon;
import io.surestate.operator.access.RegisteredNodes.RegisteredNode;
import io.surestate.operator.kube.Metadata;
import java.util.Optional;

/**
 * What follows for one node from its state in both systems. A drain ends only in the system in which it began, and the
 * operator undoes only what it did itself.
 *
 * @param unschedulable whether the node is cordoned in Kubernetes
 * @param cordonedByOperator whether it has the operator's annotation there
 * @param leaving whether the spec no longer selects it
 * @param registered the node in Surestate, from a read that succeeded; empty if it has none
 */
record DrainRules(
        boolean unschedulable, boolean cordonedByOperator, boolean leaving, Optional<RegisteredNode> registered) {
    private static final String REASON = "drained in Kubernetes";
    private static final String BEFORE = REASON + "; was cordoned: ";

    /** Whether to start a drain in Surestate. */
    boolean startDrain() {
        return kubernetesDrains() && registered.filter(node -> !node.draining()).isPresent();
    }

    /** The reason of that drain. It carries that of a cordon which it replaces. */
    String drainReason() {
        return cordon().filter(cordon -> !cordon.getAutomatic() && !cordon.getPool())
                .map(cordon -> BEFORE + cordon.getReason())
                .orElse(REASON);
    }

    /** Whether to end the operator's own drain in Surestate. */
    boolean endDrain() {
        return !kubernetesDrains() && cordon().filter(DrainRules::isOwnDrain).isPresent();
    }

    /** The reason of the cordon that the operator's drain has replaced, and that must come back. */
    Optional<String> replacedCordon() {
        return cordon().map(Cordon::getReason)
                .filter(reason -> reason.startsWith(BEFORE))
                .map(reason -> reason.substring(BEFORE.length()));
    }

    /** Whether somebody else drains the node in Surestate, so that its pods must leave too. */
    boolean surestateDrains() {
        return cordon().filter(cordon -> cordon.getDrain() && !isOwnDrain(cordon))
                .isPresent();
    }

    boolean cordonInKubernetes() {
        return surestateDrains() && !unschedulable;
    }

    boolean uncordonInKubernetes() {
        return cordonedByOperator && !surestateDrains();
    }

    /** Whether Surestate has confirmed that nothing runs on the node, and that nothing will. */
    boolean drained() {
        return registered
                .map(node -> node.draining() && node.allocations() == 0 && !endDrain())
                .orElse(kubernetesDrains());
    }

    private boolean kubernetesDrains() {
        return leaving || (unschedulable && !cordonedByOperator);
    }

    private Optional<Cordon> cordon() {
        return registered.flatMap(RegisteredNode::cordon);
    }

    private static boolean isOwnDrain(Cordon cordon) {
        return cordon.getDrain() && cordon.getPrincipal().equals(Metadata.OPERATOR);
    }
}
