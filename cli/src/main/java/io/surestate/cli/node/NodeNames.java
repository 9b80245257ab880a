package io.surestate.cli.node;

import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.cluster.CordonChange;
import io.surestate.command.cluster.DomainOption;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The nodes and domains that a command cordons, drains or opens. */
final class NodeNames {
    @Parameters(
            arity = "0..*",
            paramLabel = "NODE",
            description = "Node names, or lists such as node[01-16,20],login1.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final DomainOption domains = new DomainOption();

    /** Changes the nodes, and returns their names. */
    List<String> change(
            CliContext context, Session session, CordonChange change, Optional<CordonChange.Listener> listener) {
        if (words.isEmpty() && !domains.isGiven()) {
            throw CliException.usage("NODE: missing (expected: names of nodes, or --domain)");
        }
        List<String> names = new ArrayList<>();
        for (String word : words) {
            if (DomainNames.isDomain(word)) {
                throw Values.bad("NODE", word, "the name of a node; for a domain, use --domain");
            }
            names.addAll(word.contains("[") || word.contains(",") ? Values.hosts("NODE", word) : List.of(word));
        }
        List<Node> members = domains.nodes(context, session).stream()
                .filter(DomainNames::takesCordon)
                .toList();
        if (domains.isGiven() && members.isEmpty()) {
            throw CliException.refused(
                    "ILLEGAL_STATE: --domain: all its nodes are PLANNED (expected: nodes that registered)");
        }
        Map<String, String> own = OwnCordons.among(members);
        names.forEach(own::remove);
        members.stream()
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
        return names;
    }

    /** Uncordons or undrains the nodes. */
    void uncordon(CliContext context, Session session, boolean drain) {
        change(
                context,
                session,
                CordonChange.open(drain),
                Optional.of((node, status, revision) ->
                        context.out().println(node + " " + result(status, drain) + ", at revision " + revision)));
    }

    static String result(NodeStatus status, boolean drain) {
        Cordon kept = status.getCordon();
        if (!kept.getAutomatic()) {
            return "is no longer " + (drain ? "drained" : "cordoned");
        }
        return "stays cordoned until it is healthy (" + kept.getReason() + ")"
                + (status.getHealth().getRepairsMax() > 0 ? "; its repairs start again" : "");
    }
}
