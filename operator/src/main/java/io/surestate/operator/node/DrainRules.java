package io.surestate.operator.node;

import io.surestate.api.Names;
import io.surestate.api.node.ClosureText;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.NodeStatus;
import io.surestate.operator.access.RegisteredNodes.RegisteredNode;
import java.util.Optional;
import java.util.stream.Collectors;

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

    /** Whether to start a drain in Surestate. */
    boolean startDrain() {
        return kubernetesDrains() && registered.isPresent() && !hasOwnDrain() && !sharesSingleCordon();
    }

    /** Whether to end the operator's own drain in Surestate. */
    boolean endDrain() {
        return !kubernetesDrains() && hasOwnDrain() && !sharesSingleCordon();
    }

    /** Whether somebody else drains the node in Surestate, so that its pods must leave too. */
    boolean surestateDrains() {
        return Closures.of(status()).stream().anyMatch(closure -> closure.getDrain() && !isOwn(closure));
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
                .map(node -> node.status().getCordon().getDrain() && node.allocations() == 0 && !endDrain())
                .orElse(kubernetesDrains());
    }

    /** Describes each closure of the node in Surestate in a line, until the node has left the cluster. */
    String closures() {
        return leaving && drained()
                ? ""
                : Closures.of(status()).stream()
                        .map(closure -> (closure.getDrain() ? "drained " : "cordoned ")
                                + Names.printable(ClosureText.origin(closure)))
                        .collect(Collectors.joining("\n"));
    }

    private boolean hasOwnDrain() {
        return Closures.of(status()).stream().anyMatch(DrainRules::isOwn);
    }

    /** Below feature level 14 a node has one cordon, and a change would remove what somebody else has asked for. */
    private boolean sharesSingleCordon() {
        return status().getClosuresCount() == 0
                && !status().getCordon().getAutomatic()
                && !Closures.of(status()).stream().allMatch(DrainRules::isOwn);
    }

    private static boolean isOwn(Closure closure) {
        return closure.getKind() == ClosureKind.CLOSURE_KIND_OPERATOR
                && closure.getOwner().equals(Closures.KUBERNETES);
    }

    private NodeStatus status() {
        return registered.map(RegisteredNode::status).orElse(NodeStatus.getDefaultInstance());
    }

    private boolean kubernetesDrains() {
        return leaving || (unschedulable && !cordonedByOperator);
    }
}
