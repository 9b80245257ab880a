package io.surestate.cli.doctor;

import io.surestate.api.HostRanges;
import io.surestate.api.node.DomainNames;
import io.surestate.api.node.LostDomain;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Names the domains that have failed as one, and then the other nodes that do not answer. Pure. */
final class SilentNodeChecks {
    private SilentNodeChecks() {}

    static List<Finding> of(List<Node> nodes) {
        Set<String> silent = new TreeSet<>();
        nodes.stream().filter(node -> isSilent(node.getStatus())).forEach(node -> silent.add(node.getName()));
        List<Finding> problems = new ArrayList<>();
        ShortNames names = new DomainNames(nodes).shortNames();
        for (LostDomain domain : LostDomain.among(nodes)) {
            problems.add(finding(domain, names.of(domain.path())));
            domain.lost().forEach(node -> silent.remove(node.getName()));
        }
        if (!silent.isEmpty()) {
            problems.add(Finding.warning(
                    "nodes",
                    "suspected or lost: " + ClusterChecks.names(silent.stream()),
                    "Start their agents, or fence and remove those that are gone: docs/operate/nodes.md"));
        }
        return problems;
    }

    private static Finding finding(LostDomain domain, String name) {
        String nodes = domain.lost().size() == domain.nodes()
                ? "--domain " + name
                : "'" + HostRanges.of(domain.lost().stream().map(Node::getName).toList()) + "'";
        return Finding.warning(
                "nodes",
                "domain " + name + " has lost " + domain.lost().size() + " of " + domain.nodes() + " nodes",
                "Check its power and its switches. If it stays off: ssctl node fence " + nodes + " --powered-off");
    }

    private static boolean isSilent(NodeStatus status) {
        return status.getFencedMillis() == 0
                && (status.getState() == NodeState.NODE_STATE_SUSPECTED
                        || status.getState() == NodeState.NODE_STATE_LOST);
    }
}
