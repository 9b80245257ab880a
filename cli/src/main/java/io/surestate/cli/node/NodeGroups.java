package io.surestate.cli.node;

import io.surestate.api.HostRanges;
import io.surestate.api.Words;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Names several nodes together. Pure. */
final class NodeGroups {
    private NodeGroups() {}

    /** Returns the innermost domains that are whole among the nodes, and then the other nodes, as in {@code r7,n[1-2] (20 nodes)}. */
    static String describe(List<String> nodes, List<Node> cluster) {
        if (nodes.size() == 1) {
            return nodes.get(0);
        }
        DomainNames domains = new DomainNames(cluster);
        Set<String> rest = new TreeSet<>(nodes);
        List<String> parts = new ArrayList<>();
        for (String node : nodes) {
            List<Node> members = rest.contains(node) ? domains.beside(node) : List.of();
            List<String> names = members.stream()
                    .filter(DomainNames::takesCordon)
                    .map(Node::getName)
                    .toList();
            if (names.size() > 1 && rest.containsAll(names)) {
                parts.add(domains.shortNames().of(members.get(0).getSpec().getDomainsList()));
                names.forEach(rest::remove);
            }
        }
        if (!rest.isEmpty()) {
            parts.add(HostRanges.of(List.copyOf(rest)));
        }
        return String.join(",", parts) + " (" + Words.counted(nodes.size(), "node") + ")";
    }
}
