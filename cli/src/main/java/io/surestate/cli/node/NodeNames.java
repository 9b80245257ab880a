package io.surestate.cli.node;

import io.surestate.api.HostRanges;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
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
                    "Change the closure of this program on the named nodes instead of your own. To open single nodes of a closed domain, give that domain.")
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
        change.ownedBy(storedOwner(session, change)).apply(session, words, names, mutation.requestId(), listener);
        return names;
    }

    /** A closure has the path of its domain, in which an NVLink domain has its id. An owner that has a closure stands for itself. */
    private String storedOwner(Session session, CordonChange change) {
        if (owner.isEmpty() || change.closes()) {
            return owner;
        }
        List<Node> all = nodes(session);
        boolean isStored = all.stream()
                .flatMap(node -> node.getStatus().getClosuresList().stream())
                .anyMatch(closure -> closure.getOwner().equals(owner));
        String path = isStored ? "" : new DomainNames(all).path(owner);
        return path.isEmpty() ? owner : path;
    }

    private static List<Node> nodes(Session session) {
        return NodeLists.all(session).stream().map(NodeLists.Entry::node).toList();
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

    /**
     * Changes the nodes, and prints the result of each. With a domain, the nodes that have the same result share a line.
     *
     * @param result gets a node's name, and the node under the name that a command for it should have
     */
    void changeAndReport(
            CliContext context,
            Session session,
            NodeSelection.Found found,
            CordonChange change,
            BiFunction<String, Node, String> result) {
        Map<String, List<Node>> byResult = new LinkedHashMap<>();
        AtomicLong changed = new AtomicLong();
        try {
            change(context, session, found, change, Optional.of((node, revision) -> {
                changed.set(Math.max(changed.get(), revision));
                String same = found.members().isEmpty()
                        ? node.getName()
                        : result.apply(
                                node.getName(), node.toBuilder().clearName().build());
                byResult.computeIfAbsent(same, first -> new ArrayList<>()).add(node);
            }));
        } finally {
            for (List<Node> nodes : byResult.values()) {
                List<String> names =
                        nodes.stream().map(Node::getName).distinct().toList();
                Node all = nodes.getFirst().toBuilder()
                        .setName(HostRanges.of(names))
                        .build();
                context.out()
                        .println(found.describe(names) + " " + result.apply(names.getFirst(), all) + ", at revision "
                                + changed);
            }
        }
    }

    /** Uncordons or undrains the nodes. */
    void uncordon(CliContext context, Session session, boolean drain) {
        NodeSelection.Found found = find(context, session);
        Map<String, NodeStatus> before = new HashMap<>();
        found.members().forEach(node -> before.put(node.getName(), node.getStatus()));
        found.named()
                .forEach(node ->
                        CordonChange.node(session, node).ifPresent(stored -> before.put(node, stored.getStatus())));
        boolean namesDomains = before.values().stream()
                .flatMap(status -> status.getClosuresList().stream())
                .anyMatch(closure -> DomainNames.isDomain(closure.getOwner()));
        ShortNames names = namesDomains ? new DomainNames(nodes(session)).shortNames() : ShortNames.NONE;
        changeAndReport(
                context,
                session,
                found,
                CordonChange.open(drain),
                (name, node) -> names.in(result(
                                node,
                                drain,
                                !drain && owner.isEmpty() && found.named().contains(name)))
                        + EndedProbations.between(before.getOrDefault(name, node.getStatus()), node.getStatus()));
    }

    /** Says whether the node is open, or what else keeps it closed. An uncordon by name restarts its repairs. */
    static String result(Node node, boolean drain, boolean restartsRepairs) {
        NodeStatus status = node.getStatus();
        if (!status.hasCordon()) {
            return "is no longer " + (drain ? "drained" : "cordoned");
        }
        String reasons = ClosureText.reasons(status);
        return "stays cordoned until " + ClosureText.ends(node)
                + (reasons.isEmpty() ? "" : " (" + reasons + ")")
                + (restartsRepairs
                                && status.getCordon().getAutomatic()
                                && status.getHealth().getRepairsMax() > 0
                        ? "; its repairs start again"
                        : "");
    }
}
