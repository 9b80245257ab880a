package io.surestate.cli.node;

import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Node;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.cluster.DomainOption;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Reads the nodes, lists of nodes and domains that a command names. */
public final class NodeSelection {
    @Parameters(
            arity = "0..*",
            paramLabel = "NODE",
            description = "Node names, or lists such as node[01-16,20],login1.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private final DomainOption domains = new DomainOption();

    /**
     * Holds what the arguments stand for.
     *
     * @param named has the nodes that were given by name
     * @param members has the nodes of the given domains, without those that are only planned
     * @param cluster has all nodes if a domain was given, and is empty otherwise
     */
    public record Found(List<String> named, List<Node> members, List<Node> cluster) {
        /** Names some of these nodes together. */
        String describe(List<String> nodes) {
            return NodeGroups.describe(nodes, cluster);
        }
    }

    /** Returns the arguments as they were typed, joined by commas. */
    String typed() {
        return Stream.concat(words.stream(), domains.typed().stream()).collect(Collectors.joining(","));
    }

    List<String> domainPaths(Found found) {
        return domains.paths(new DomainNames(found.cluster()));
    }

    Found find(CliContext context, Session session) {
        if (words.isEmpty() && !domains.isGiven()) {
            throw CliException.usage("NODE: missing (expected: names of nodes, or --domain)");
        }
        return find(context, session, words, domains);
    }

    /** Serves a command that declares these arguments itself. */
    public static Found find(CliContext context, Session session, List<String> words, DomainOption domains) {
        List<String> named = new ArrayList<>();
        for (String word : words) {
            if (DomainNames.isDomain(word)) {
                throw Values.bad("NODE", word, "the name of a node; for a domain, use --domain");
            }
            named.addAll(word.contains("[") || word.contains(",") ? Values.hosts("NODE", word) : List.of(word));
        }
        if (!domains.isGiven()) {
            return new Found(named, List.of(), List.of());
        }
        List<Node> cluster =
                NodeLists.all(session).stream().map(NodeLists.Entry::node).toList();
        List<Node> members = domains.nodes(context, cluster).stream()
                .filter(DomainNames::takesCordon)
                .toList();
        if (members.isEmpty()) {
            throw CliException.refused(
                    "ILLEGAL_STATE: --domain: all its nodes are PLANNED (expected: nodes that registered)");
        }
        return new Found(named, members, cluster);
    }
}
