package io.surestate.cli.doctor;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.DiagnosticsGrpc;
import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.GetDiagnosticsRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ListTelemetryRequest;
import io.surestate.api.v1.ListTelemetryResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.ReadOptions;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerDiagnostics;
import io.surestate.api.v1.ServerRole;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the checks look at.
 *
 * @param diagnostics of the servers that answered, the contacted one first
 * @param clientLeadMillis by how much this host's clock is at least ahead of that server's; negative = behind
 * @param nodeLeadMillis says by how much the clock of each node is ahead of the leader's
 */
record Observations(
        List<Server> servers,
        GetStatusResponse status,
        List<ServerDiagnostics> diagnostics,
        List<Node> nodes,
        long clientLeadMillis,
        Map<String, Long> nodeLeadMillis) {
    /** Needs no quorum. */
    static Observations read(Session session, InstantSource time) {
        List<Server> servers = session.call(ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance())
                .getServersList();
        long before = time.millis();
        List<ServerDiagnostics> diagnostics = diagnostics(session, "");
        long after = time.millis();
        long theirs = diagnostics.isEmpty() ? before : diagnostics.get(0).getTimeMillis();
        List<Node> nodes = new ArrayList<>();
        Map<String, Long> nodeLeads = new HashMap<>();
        GetStatusResponse status;
        try {
            status = session.status();
            ListNodesRequest stale = ListNodesRequest.newBuilder()
                    .setRead(ReadOptions.newBuilder().setStale(true))
                    .build();
            if (!status.getLeaderId().isEmpty()) {
                session.pages(
                                NodesGrpc.getListNodesMethod(),
                                page -> stale.toBuilder().setPage(page).build(),
                                ListNodesResponse::getPage)
                        .forEach(page -> nodes.addAll(page.getNodesList()));
                session.pages(
                                NodesGrpc.getListTelemetryMethod(),
                                page -> ListTelemetryRequest.newBuilder()
                                        .setPage(page)
                                        .build(),
                                ListTelemetryResponse::getPage)
                        .forEach(page -> page.getNodesList()
                                .forEach(node -> nodeLeads.put(node.getNode(), node.getClockOffsetMillis())));
            }
        } catch (SurestateException noQuorum) {
            if (noQuorum.category() != ErrorCategory.ERROR_CATEGORY_UNAVAILABLE) {
                throw noQuorum;
            }
            status = GetStatusResponse.getDefaultInstance();
        }
        return new Observations(
                servers, status, diagnostics, nodes, Math.max(before - theirs, Math.min(0, after - theirs)), nodeLeads);
    }

    static List<ServerDiagnostics> diagnostics(Session session, String filesOf) {
        return session.call(
                        DiagnosticsGrpc.getGetDiagnosticsMethod(),
                        GetDiagnosticsRequest.newBuilder().setFilesOf(filesOf).build())
                .getServersList();
    }

    List<Server> reachable() {
        return servers.stream()
                .filter(server -> server.getRole() != ServerRole.SERVER_ROLE_UNREACHABLE)
                .toList();
    }
}
