package io.surestate.cli.node;

import io.surestate.api.node.ClosureText;
import io.surestate.api.node.DomainNames;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.command.CliContext;
import io.surestate.command.cluster.CordonChange;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The nodes and domains that a command cordons, drains or opens. */
final class NodeNames {
    @Mixin
    private final NodeSelection selection = new NodeSelection();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Option(
            names = "--owner",
            paramLabel = "OWNER",
            description =
                    "Change the closure of this program on the named nodes instead of your own. To open single nodes of a closed domain, give its path as ssctl get node shows it.")
    private String owner = "";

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
        if (!found.members().isEmpty() && session.status().getMeta().getFeatureLevel() < FeatureLevels.CLOSURES) {
            return changeSingleCordons(context, session, found, change, listener);
        }
        List<String> words = Stream.concat(found.named().stream(), selection.domainPaths(found).stream())
                .toList();
        List<String> names = Stream.concat(
                        found.named().stream(), found.members().stream().map(Node::getName))
                .distinct()
                .toList();
        change.ownedBy(storedOwner(session)).apply(session, words, names, mutation.requestId(), listener);
        return names;
    }

    /** A closure has the path of its domain, in which an NVLink domain has its id. That of a domain that is gone stands for itself. */
    private String storedOwner(Session session) {
        String path = DomainNames.isDomain(owner) ? domains(session).path(owner) : "";
        return path.isEmpty() ? owner : path;
    }

    private static DomainNames domains(Session session) {
        return new DomainNames(
                NodeLists.all(session).stream().map(NodeLists.Entry::node).toList());
    }

    /** Below feature level 14 a node has one cordon, so the change of a domain must leave out those that are a node's own. */
    private List<String> changeSingleCordons(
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
        boolean namesDomains = before.values().stream()
                .flatMap(status -> status.getClosuresList().stream())
                .anyMatch(closure -> DomainNames.isDomain(closure.getOwner()));
        ShortNames names = namesDomains ? domains(session).shortNames() : ShortNames.NONE;
        changeAndReport(
                context,
                session,
                found,
                CordonChange.open(drain),
                (node, status) -> names.in(result(
                                found.members().isEmpty() ? node : "NODE",
                                status,
                                drain,
                                !drain && owner.isEmpty() && found.named().contains(node)))
                        + EndedProbations.between(before.getOrDefault(node, status), status));
    }

    /** Says whether the node is open, or what else keeps it closed. An uncordon by name restarts its repairs. */
    static String result(String node, NodeStatus status, boolean drain, boolean restartsRepairs) {
        if (!status.hasCordon()) {
            return "is no longer " + (drain ? "drained" : "cordoned");
        }
        String reasons = ClosureText.reasons(status);
        return "stays cordoned until " + ClosureText.ends(status, node)
                + (reasons.isEmpty() ? "" : " (" + reasons + ")")
                + (restartsRepairs
                                && status.getCordon().getAutomatic()
                                && status.getHealth().getRepairsMax() > 0
                        ? "; its repairs start again"
                        : "");
    }
}
