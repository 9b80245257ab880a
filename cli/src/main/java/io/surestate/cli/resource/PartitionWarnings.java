package io.surestate.cli.resource;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.List;

/** Warns of an applied partition that matches no node, which is usually a misspelt name. */
final class PartitionWarnings {
    private PartitionWarnings() {}

    static List<String> of(Session session, List<ConfigResource> applied) {
        List<JobClass> partitions = applied.stream()
                .filter(ConfigResource::hasJobclass)
                .map(ConfigResource::getJobclass)
                .filter(one -> !one.getQos())
                .toList();
        List<Node> nodes = new ArrayList<>();
        if (!partitions.isEmpty()) {
            session.pages(
                            NodesGrpc.getListNodesMethod(),
                            page -> ListNodesRequest.newBuilder().setPage(page).build(),
                            ListNodesResponse::getPage)
                    .forEach(page -> nodes.addAll(page.getNodesList()));
        }
        return partitions.stream()
                .filter(one ->
                        nodes.stream().noneMatch(node -> JobClasses.hasNode(one, node.getName(), node.getSpec())))
                .map(one -> "no node is in the partition " + one.getName() + " yet")
                .toList();
    }
}
