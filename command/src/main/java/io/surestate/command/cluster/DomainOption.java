package io.surestate.command.cluster;

import io.surestate.api.HostRanges;
import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that name domains, for the commands that take nodes. */
public final class DomainOption {
    @Option(
            names = "--domain",
            paramLabel = "DOMAIN",
            split = ",",
            description = "All nodes of a topology domain, such as r7 or rack=r7. Repeatable.")
    private List<String> domains = new ArrayList<>();

    @Option(
            names = "--domain-of",
            paramLabel = "NODE",
            description = "All nodes of the innermost domain of this node, such as its NVL72. Repeatable.")
    private List<String> neighbors = new ArrayList<>();

    public boolean isGiven() {
        return !domains.isEmpty() || !neighbors.isEmpty();
    }

    /** Returns the values of these options. */
    public List<String> typed() {
        return Stream.concat(domains.stream(), neighbors.stream()).toList();
    }

    /** Returns the members of the domains, each once, and warns if there may be others. */
    public List<Node> nodes(CliContext context, Session session) {
        return isGiven()
                ? nodes(
                        context,
                        NodeLists.all(session).stream()
                                .map(NodeLists.Entry::node)
                                .toList())
                : List.of();
    }

    /** Does the same for a caller that has read all nodes of the cluster. */
    public List<Node> nodes(CliContext context, List<Node> all) {
        long unknown = all.stream()
                .filter(node -> node.getStatus().hasPoolMember()
                        && node.getStatus().getState() == NodeState.NODE_STATE_PLANNED
                        && node.getSpec().getDomainsCount() == 0)
                .count();
        if (unknown > 0) {
            context.err()
                    .println("ssctl: the domain of a pool's node is unknown until its first start, which concerns "
                            + Words.counted(unknown, "node") + "; name those that belong to this one");
        }
        List<Node> members = among(all);
        List<String> unregistered = UnregisteredNodes.beside(members, all).stream()
                .map(Node::getName)
                .toList();
        if (!unregistered.isEmpty()) {
            context.err()
                    .println(
                            "ssctl: a tray's NVLink domain is unknown until it has registered with its fabric, which concerns "
                                    + HostRanges.of(unregistered) + "; name those that belong to this one");
        }
        return members;
    }

    /** Returns the members for a caller that has all nodes of the cluster. */
    public List<Node> among(List<Node> all) {
        DomainNames known = new DomainNames(all);
        return paths(known).stream()
                .flatMap(path -> known.nodes(path).stream())
                .distinct()
                .toList();
    }

    /** Returns the path of each domain once. */
    public List<String> paths(DomainNames known) {
        Stream<String> ofNeighbors = neighbors.stream()
                .flatMap(list -> Values.hosts("--domain-of", list).stream())
                .map(neighbor -> Optional.of(known.innermost(neighbor.strip()))
                        .filter(path -> !path.isEmpty())
                        .orElseThrow(() -> CliException.refused(
                                "NOT_FOUND: " + Names.message("--domain-of", neighbor, "a node that is in a domain"))));
        return Stream.concat(domains.stream().map(String::strip), ofNeighbors)
                .map(domain -> {
                    known.problem("--domain", domain).ifPresent(problem -> {
                        throw CliException.refused("NOT_FOUND: " + problem);
                    });
                    return known.path(domain);
                })
                .distinct()
                .toList();
    }
}
