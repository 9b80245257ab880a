package io.surestate.api.node;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes an innermost domain that has failed as one. That means that it has several lost nodes, and that they are at least half
 * of its nodes. Fenced and planned nodes do not count.
 *
 * @param lost has the nodes that are lost
 * @param nodes is the number of nodes that count
 */
public record LostDomain(String path, List<Node> lost, int nodes) {
    /** Finds these domains among all nodes of a cluster. */
    public static List<LostDomain> among(List<Node> cluster) {
        Map<List<Domain>, List<Node>> members = new LinkedHashMap<>();
        for (Node node : cluster) {
            if (node.getSpec().getDomainsCount() > 0
                    && node.getStatus().getFencedMillis() == 0
                    && node.getStatus().getState() != NodeState.NODE_STATE_PLANNED) {
                members.computeIfAbsent(node.getSpec().getDomainsList(), first -> new ArrayList<>())
                        .add(node);
            }
        }
        List<LostDomain> found = new ArrayList<>();
        members.forEach((path, nodes) -> {
            List<Node> lost = nodes.stream()
                    .filter(node -> node.getStatus().getState() == NodeState.NODE_STATE_LOST
                            && !Maintenances.isRepairing(node.getStatus()))
                    .toList();
            if (lost.size() > 1 && 2 * lost.size() >= nodes.size()) {
                found.add(new LostDomain(DomainNames.text(path), lost, nodes.size()));
            }
        });
        return found;
    }
}
