package io.surestate.slurm.node;

import com.google.common.base.Suppliers;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HostReading;
import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.ListTelemetryRequest;
import io.surestate.api.v1.ListTelemetryResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.WithheldCause;
import io.surestate.client.SurestateException;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.cluster.ShownDomains;
import io.surestate.command.connect.Session;
import io.surestate.slurm.ClusterName;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Holds what the fields of nodes need beyond the nodes. It asks the servers only for what a field uses. Not thread-safe. */
public final class NodeFacts {

    private final Map<String, String> environment;
    private final Partitions partitions;
    private final Supplier<ClusterMeta> meta;
    private final Supplier<Map<String, HostReading>> readings;
    private final Supplier<Set<String>> reserved;
    private final Supplier<Set<String>> planned;

    public NodeFacts(Session session, Map<String, String> environment, long nowMillis) {
        this.environment = environment;
        partitions = Partitions.of(session);
        meta = Suppliers.memoize(() -> session.status().getMeta());
        readings = Suppliers.memoize(() -> readings(session));
        reserved = Suppliers.memoize(() -> reservedNodes(session, nowMillis));
        planned = Suppliers.memoize(() -> plannedNodes(session));
    }

    private static Set<String> plannedNodes(Session session) {
        return ShownDomains.summaryIfPrompt(session).stream()
                .flatMap(summary -> summary.getWithheldList().stream())
                .filter(nodes -> nodes.getCause() == WithheldCause.WITHHELD_CAUSE_BACKFILL
                        || nodes.getCause() == WithheldCause.WITHHELD_CAUSE_PREALLOCATION)
                .flatMap(nodes -> nodes.getNodesList().stream())
                .collect(Collectors.toSet());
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

    /** There are none if the caller may not list them. */
    private static Set<String> reservedNodes(Session session, long nowMillis) {
        try {
            return session
                    .call(SchedulingGrpc.getListReservationsMethod(), ListReservationsRequest.getDefaultInstance())
                    .getReservationsList()
                    .stream()
                    .filter(one -> ClusterRecords.isActive(one, nowMillis))
                    .flatMap(one -> one.getNodesList().stream())
                    .collect(Collectors.toSet());
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_PERMISSION_DENIED) {
                return Set.of();
            }
            throw refused;
        }
    }

    public Partitions partitions() {
        return partitions;
    }

    public String clusterName() {
        return ClusterName.of(meta, environment);
    }

    /** Returns whether a node is idle, and in a reservation that has begun. */
    public boolean isReserved(NodeLists.Entry entry) {
        return NodeColumns.state(entry).equals("idle")
                && reserved.get().contains(entry.node().getName());
    }

    /** Returns whether a node is idle, and the queue keeps it for a job that waits or recurs. */
    public boolean isPlanned(NodeLists.Entry entry) {
        return NodeColumns.state(entry).equals("idle")
                && planned.get().contains(entry.node().getName());
    }

    /** Returns the newest reading of a node that is ready, if its agent has sent one to this leader. */
    Optional<HostReading> reading(Node node) {
        return node.getStatus().getState() == NodeState.NODE_STATE_READY
                ? Optional.ofNullable(readings.get().get(node.getName()))
                : Optional.empty();
    }
}
