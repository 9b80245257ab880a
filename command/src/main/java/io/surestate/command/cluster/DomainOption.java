package io.surestate.command.cluster;

import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Node;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The option {@code --domain} of the commands that take nodes. */
public final class DomainOption {
    @Option(
            names = "--domain",
            paramLabel = "DOMAIN",
            split = ",",
            description = "All nodes of a topology domain, such as r7 or rack=r7. Repeatable.")
    private List<String> domains = new ArrayList<>();

    public boolean isGiven() {
        return !domains.isEmpty();
    }

    /** Returns the members of the domains, each once. */
    public List<Node> nodes(Session session) {
        return isGiven()
                ? among(NodeLists.all(session).stream()
                        .map(NodeLists.Entry::node)
                        .toList())
                : List.of();
    }

    /** Does the same for a caller that has all nodes of the cluster. */
    public List<Node> among(List<Node> all) {
        DomainNames known = new DomainNames(all);
        Map<String, Node> members = new LinkedHashMap<>();
        for (String domain : domains.stream().map(String::strip).distinct().toList()) {
            known.problem("--domain", domain).ifPresent(problem -> {
                throw CliException.refused("NOT_FOUND: " + problem);
            });
            known.nodes(domain).forEach(node -> members.put(node.getName(), node));
        }
        return List.copyOf(members.values());
    }
}
