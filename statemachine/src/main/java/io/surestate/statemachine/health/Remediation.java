package io.surestate.statemachine.health;

import io.surestate.api.node.Closures;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodeStatusOrBuilder;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;

/** When a node that a failed hook has cordoned is due for a drain or a repair. How many nodes may be is up to the leader. */
public final class Remediation {
    private Remediation() {}

    /** Returns the closure that a failed hook or a repair has caused. */
    public static Optional<Closure> closure(NodeStatusOrBuilder status) {
        return Closures.find(status, ClosureKind.CLOSURE_KIND_HEALTH, "");
    }

    /** A failed prolog or epilog drains nothing: one job could otherwise restart those of others. */
    public static boolean needsDrain(NodeEntry node) {
        NodeStatus status = node.node().getStatus();
        return closure(status).filter(closure -> !closure.getDrain()).isPresent()
                && status.getHealth().getFailuresList().stream()
                        .anyMatch(failure -> failure.getConfirmed() && failure.getDrain());
    }

    /** Returns whether the node's repair hook could begin now. */
    public static boolean canBeRepaired(NodeEntry node) {
        NodeHealth health = node.node().getStatus().getHealth();
        return node.ready() && node.allocations().isEmpty() && health.getRepairId() == 0 && health.getRepairsMax() > 0;
    }

    /** No repair begins while somebody else has closed the node, and may be at work on it. */
    public static boolean needsRepair(NodeEntry node) {
        NodeStatus status = node.node().getStatus();
        NodeHealth health = status.getHealth();
        return status.getCordon().getAutomatic()
                && canBeRepaired(node)
                && health.getRepairs() < health.getRepairsMax()
                && health.getFailuresList().stream()
                        .anyMatch(failure -> failure.getConfirmed() || failure.getHook() != HookKind.HOOK_KIND_CHECK);
    }
}
