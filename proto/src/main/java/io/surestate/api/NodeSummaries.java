package io.surestate.api;

import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import java.util.List;

/** Shortens nodes for lists. The hardware is most of a node, and that of thousands takes long to send and to parse. Pure. */
public final class NodeSummaries {
    private NodeSummaries() {}

    /** Returns the node with only the pool and the classes of its spec. A node that has conditions also keeps its devices. */
    public static Node withoutHardware(Node node) {
        NodeSpec spec = node.getSpec();
        return node.toBuilder()
                .setSpec(NodeSpec.newBuilder()
                        .setPool(spec.getPool())
                        .addAllJobClasses(spec.getJobClassesList())
                        .addAllDevices(node.getStatus().getConditionsCount() > 0 ? spec.getDevicesList() : List.of()))
                .build();
    }
}
