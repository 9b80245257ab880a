package io.surestate.operator.access;

import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.PageRequest;
import io.surestate.client.ClusterClient;
import java.util.HashMap;
import java.util.Map;

/** Lists the nodes of a cluster. */
public final class RegisteredNodes {
    private RegisteredNodes() {}

    /** What the operator needs to know of a node. */
    public record RegisteredNode(boolean ready, int allocations, NodeStatus status) {}

    /** All nodes by name, from a linearizable read. It throws rather than return a part. */
    public static Map<String, RegisteredNode> list(ClusterClient client) {
        Map<String, RegisteredNode> nodes = new HashMap<>();
        String token = "";
        do {
            ListNodesResponse page = client.call(
                    NodesGrpc.getListNodesMethod(),
                    ListNodesRequest.newBuilder()
                            .setPage(PageRequest.newBuilder().setToken(token))
                            .build(),
                    Connections.TIMEOUT);
            for (int i = 0; i < page.getNodesCount(); i++) {
                NodeStatus status = page.getNodes(i).getStatus();
                nodes.put(
                        page.getNodes(i).getName(),
                        new RegisteredNode(
                                status.getState() == NodeState.NODE_STATE_READY,
                                page.getUsages(i).getAllocations(),
                                status));
            }
            token = page.getPage().getNextPageToken();
        } while (!token.isEmpty());
        return nodes;
    }
}
