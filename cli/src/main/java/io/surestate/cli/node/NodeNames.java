package io.surestate.cli.node;

import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.command.CliContext;
import io.surestate.command.cluster.CordonChange;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import picocli.CommandLine.Mixin;

/** The nodes and domains that a command cordons, drains or opens. */
final class NodeNames {
    @Mixin
    private final NodeSelection selection = new NodeSelection();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    NodeSelection.Found find(CliContext context, Session session) {
        return selection.find(context, session);
    }

    /** Changes the nodes, and returns their names. */
    List<String> change(
            CliContext context,
            Session session,
            NodeSelection.Found found,
            CordonChange change,
            Optional<CordonChange.Listener> listener) {
        List<String> names = new ArrayList<>(found.named());
        Map<String, String> own = OwnCordons.among(found.members());
        names.forEach(own::remove);
        found.members().stream()
                .map(Node::getName)
                .filter(node -> !own.containsKey(node))
                .forEach(names::add);
        change.apply(session, names, mutation.requestId(), listener);
        // These nodes are closed already, so no job moves to them in the meantime.
        own.forEach((node, reason) -> {
            if (change.closes() && change.drain()) {
                CordonChange.drain(reason, change.deadlineMillis()).apply(session, List.of(node), "", listener);
                names.add(node);
            }
            context.err()
                    .println("ssctl: " + node + " stays closed for its own reason, \"" + reason
                            + "\", until you open it by name");
        });
        return names.stream().distinct().toList();
    }

    /** Changes the nodes, and prints the result of each. With a domain, the nodes that have the same result share a line. */
    void changeAndReport(
            CliContext context,
            Session session,
            NodeSelection.Found found,
            CordonChange change,
            BiFunction<String, NodeStatus, String> result) {
        Map<String, Set<String>> byResult = new LinkedHashMap<>();
        try {
            change(context, session, found, change, Optional.of((node, status, revision) -> {
                String text = " " + result.apply(node, status) + ", at revision " + revision;
                if (found.members().isEmpty()) {
                    context.out().println(node + text);
                } else {
                    byResult.computeIfAbsent(text, first -> new LinkedHashSet<>())
                            .add(node);
                }
            }));
        } finally {
            byResult.forEach((text, nodes) -> context.out().println(found.describe(List.copyOf(nodes)) + text));
        }
    }

    /** Uncordons or undrains the nodes. */
    void uncordon(CliContext context, Session session, boolean drain) {
        NodeSelection.Found found = find(context, session);
        Map<String, NodeStatus> before = new HashMap<>();
        found.members().forEach(node -> before.put(node.getName(), node.getStatus()));
        found.named().forEach(node -> CordonChange.status(session, node).ifPresent(status -> before.put(node, status)));
        changeAndReport(
                context,
                session,
                found,
                CordonChange.open(drain),
                (node, status) ->
                        result(status, drain) + EndedProbations.between(before.getOrDefault(node, status), status));
    }

    static String result(NodeStatus status, boolean drain) {
        Cordon kept = status.getCordon();
        if (!kept.getMaintenance().isEmpty()) {
            return "stays cordoned until maintenance " + kept.getMaintenance() + " returns it";
        }
        if (!kept.getAutomatic()) {
            return "is no longer " + (drain ? "drained" : "cordoned");
        }
        return "stays cordoned until it is healthy (" + kept.getReason() + ")"
                + (status.getHealth().getRepairsMax() > 0 ? "; its repairs start again" : "");
    }
}
