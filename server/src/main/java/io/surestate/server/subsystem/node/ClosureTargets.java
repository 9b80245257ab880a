package io.surestate.server.subsystem.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.Node;
import io.surestate.log.v1.ChangeCordons;
import io.surestate.server.api.Problems;
import io.surestate.server.api.request.NamedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds the closures that a request for several nodes or domains adds or removes. Pure. */
final class ClosureTargets {
    private record Target(String node, String owner) {}

    private ClosureTargets() {}

    /** Adds the nodes and their owners to the change. A domain owns the closures of its nodes, and {@code owner} those of named nodes. */
    static ChangeCordons.Builder addTo(
            ChangeCordons.Builder change, ClusterState state, List<String> words, String owner) {
        Problems.range("nodes", words.size(), 1, NodeLimits.NODES_MAX);
        Set<Target> targets = new LinkedHashSet<>();
        words.stream()
                .filter(word -> !DomainNames.isDomain(word))
                .forEach(node -> targets.add(new Target(node, owner)));
        if (NamedNodes.hasDomain(words)) {
            addDomains(targets, state, words, change.hasUncordon());
        }
        Problems.range("nodes", targets.size(), 0, NodeLimits.NODES_MAX);
        targets.forEach(target -> change.addNodes(target.node()).addOwners(target.owner()));
        return change;
    }

    private static void addDomains(Set<Target> targets, ClusterState state, List<String> words, boolean opens) {
        DomainNames domains =
                new DomainNames(state.nodes().stream().map(NodeEntry::node).toList());
        Set<String> paths = new LinkedHashSet<>();
        for (String word : words.stream().filter(DomainNames::isDomain).toList()) {
            Problems.require(domains.problem("nodes", word));
            paths.add(domains.path(word));
        }
        for (String path : paths) {
            domains.nodes(path).stream()
                    .filter(DomainNames::takesCordon)
                    .forEach(node -> targets.add(new Target(node.getName(), path)));
        }
        if (opens) {
            state.cordonedNodes().forEach(entry -> addMoved(targets, entry.node(), paths));
        }
    }

    /** A node may have left the domain that has closed it. */
    private static void addMoved(Set<Target> targets, Node node, Set<String> paths) {
        node.getStatus().getClosuresList().stream()
                .map(Closure::getOwner)
                .filter(paths::contains)
                .forEach(owner -> targets.add(new Target(node.getName(), owner)));
    }
}
