package io.surestate.api.node;

import io.surestate.api.v1.Closure;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatusOrBuilder;
import java.util.stream.Collectors;

/** Describes the closures of a node for people. Pure. */
public final class ClosureText {
    private ClosureText() {}

    /** Returns the reasons of all closures in one line. */
    public static String reasons(NodeStatusOrBuilder status) {
        return Closures.of(status).stream()
                .map(Closure::getReason)
                .filter(reason -> !reason.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** Says who has closed the node and why, as in {@code by alice with rack=r7: firmware}. */
    public static String origin(Closure closure) {
        String who = switch (closure.getKind()) {
            case CLOSURE_KIND_OPERATOR ->
                "by " + closure.getPrincipal() + (closure.getOwner().isEmpty() ? "" : " for " + closure.getOwner());
            case CLOSURE_KIND_DOMAIN -> "by " + closure.getPrincipal() + " with " + closure.getOwner();
            default -> "automatically";
        };
        return who + (closure.getReason().isEmpty() ? "" : ": " + closure.getReason());
    }

    /** Says what opens the node, in words that follow "until". */
    public static String ends(Node node) {
        return Closures.of(node.getStatus()).stream()
                .map(closure -> end(closure, node))
                .distinct()
                .collect(Collectors.joining(", and "));
    }

    /** Says what removes the closure, in words that follow "until". */
    public static String end(Closure closure, Node closed) {
        String node = closed.getName();
        String path = DomainNames.text(closed.getSpec().getDomainsList()) + "/";
        String open = "ssctl node " + (closure.getDrain() ? "undrain " : "uncordon ");
        if (closure.getHandedOver()) {
            return open + node;
        }
        return switch (closure.getKind()) {
            case CLOSURE_KIND_OPERATOR ->
                open + node + (closure.getOwner().isEmpty() ? "" : " --owner " + closure.getOwner());
            // A domain that the node has left may be gone.
            case CLOSURE_KIND_DOMAIN ->
                open
                        + (path.startsWith(closure.getOwner() + "/") ? "--domain " : node + " --owner ")
                        + closure.getOwner();
            case CLOSURE_KIND_MAINTENANCE -> "maintenance " + closure.getOwner() + " returns it or is cancelled";
            case CLOSURE_KIND_POOL -> "it is off";
            default ->
                closed.getStatus().getHealth().getFailuresList().stream()
                                .allMatch(failure -> failure.getHook() == HookKind.HOOK_KIND_CHECK)
                        ? "it is healthy"
                        : "a repair or ssctl node uncordon " + node;
        };
    }
}
