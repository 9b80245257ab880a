package io.surestate.slurm.node;

import com.google.common.base.Suppliers;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HostReading;
import io.surestate.api.v1.ListTelemetryRequest;
import io.surestate.api.v1.ListTelemetryResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.connect.Session;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.SlurmMode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Holds what the fields of nodes need beyond the nodes. It asks the servers only for what a field uses. Not thread-safe. */
public final class NodeFacts {

    private final Map<String, String> environment;
    private final Partitions partitions;
    private final Supplier<ClusterMeta> meta;
    private final Supplier<Map<String, HostReading>> readings;

    public NodeFacts(Session session, Map<String, String> environment) {
        this.environment = environment;
        partitions = Partitions.of(session);
        meta = Suppliers.memoize(() -> session.status().getMeta());
        readings = Suppliers.memoize(() -> readings(session));
    }

    private static Map<String, HostReading> readings(Session session) {
        Map<String, HostReading> byNode = new HashMap<>();
        for (ListTelemetryResponse reply : session.pages(
                NodesGrpc.getListTelemetryMethod(),
                page -> ListTelemetryRequest.newBuilder().setPage(page).build(),
                ListTelemetryResponse::getPage)) {
            reply.getNodesList().stream()
                    .filter(node -> node.getLast().hasHost())
                    .forEach(node -> byNode.put(node.getNode(), node.getLast().getHost()));
        }
        return byNode;
    }

    public Partitions partitions() {
        return partitions;
    }

    public String clusterName() {
        return ClusterName.of(meta.get(), environment);
    }

    SlurmMode mode() {
        return SlurmMode.of(meta.get());
    }

    /** Returns the newest reading of a node that is ready, if its agent has sent one to this leader. */
    Optional<HostReading> reading(Node node) {
        return node.getStatus().getState() == NodeState.NODE_STATE_READY && mode().showsHostReadings()
                ? Optional.ofNullable(readings.get().get(node.getName()))
                : Optional.empty();
    }
}
