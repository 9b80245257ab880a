package io.surestate.statemachine.maintenance;

import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.Node;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Divides the nodes of a new maintenance into batches. Apply calls it. */
public final class MaintenanceBatches {
    private MaintenanceBatches() {}

    /** Returns the batches in the order of their first nodes. A named node that is in no domain of the level is a batch of its own. */
    public static List<MaintenanceBatch> of(ClusterState state, Maintenance maintenance) {
        Map<String, MaintenanceBatch.Builder> batches = new LinkedHashMap<>();
        for (String node : nodes(state, maintenance)) {
            String domain = state.node(node)
                    .map(entry -> DomainNames.pathAt(entry.node(), maintenance.getLevel()))
                    .orElse("");
            batches.computeIfAbsent(
                            domain.isEmpty() ? node : domain,
                            first -> MaintenanceBatch.newBuilder()
                                    .setDomain(domain)
                                    .setPhase(BatchPhase.BATCH_PHASE_PENDING))
                    .addNodes(node);
        }
        return batches.values().stream().map(MaintenanceBatch.Builder::build).toList();
    }

    private static List<String> nodes(ClusterState state, Maintenance maintenance) {
        return maintenance.getNodesCount() > 0
                ? maintenance.getNodesList()
                : state.nodes().stream()
                        .map(NodeEntry::node)
                        .filter(node -> DomainNames.takesCordon(node)
                                && !DomainNames.pathAt(node, maintenance.getLevel())
                                        .isEmpty())
                        .map(Node::getName)
                        .sorted()
                        .toList();
    }
}
