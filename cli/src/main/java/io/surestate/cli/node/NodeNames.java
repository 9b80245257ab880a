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
        members.forEach(node -> names.add(node.getName()));
        change.apply(session, names, mutation.requestId(), listener);
        warnOfOwnCordons(context, members, change);
        return names;
    }

    /** Opening the domain will also open a node that was closed for a fault of its own. */
    private static void warnOfOwnCordons(CliContext context, List<Node> before, CordonChange change) {
        if (!change.closes()
                || before.stream()
                                .map(node -> node.getStatus().getCordon().getReason())
                                .distinct()
                                .count()
                        == 1) {
            return;
        }
        for (Node node : before) {
            Cordon cordon = node.getStatus().getCordon();
            if (node.getStatus().hasCordon()
                    && !cordon.getAutomatic()
                    && !cordon.getPool()
                    && !cordon.getReason().equals(change.reason())) {
                context.err()
                        .println("ssctl: " + node.getName() + " was already closed, with the reason \""
                                + cordon.getReason() + "\"; check it before you open the domain");
            }
        }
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
