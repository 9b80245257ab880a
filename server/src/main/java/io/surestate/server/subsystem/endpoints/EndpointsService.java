package io.surestate.server.subsystem.endpoints;

import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.Services;
import io.surestate.api.v1.EndpointsGrpc;
import io.surestate.api.v1.ListEndpointsRequest;
import io.surestate.api.v1.ListEndpointsResponse;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaOf;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceEndpoints;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;

/** The Endpoints gRPC service. Any server answers. */
final class EndpointsService extends EndpointsGrpc.EndpointsImplBase {
    private final Reads reads;

    EndpointsService(Reads reads) {
        this.reads = reads;
    }

    @Override
    public void listEndpoints(ListEndpointsRequest request, StreamObserver<ListEndpointsResponse> caller) {
        Replies.read(caller, () -> {
            String tenant = Authorizer.tenantFilter(
                    Services.tenantOf(request.getService()).orElse(request.getTenant()));
            String name = Services.nameOf(request.getService());
            if (!tenant.isEmpty()) {
                Problems.require(Names.subdomainProblem("tenant", tenant));
            }
            if (!request.getService().isEmpty()) {
                Problems.require(Names.labelProblem("service", name));
            }
            return reads.view(request.getRead())
                    .thenApply(view -> ListEndpointsResponse.newBuilder()
                            .addAllServices(ReadyReplicas.services(view.state()).values().stream()
                                    .filter(service -> tenant.isEmpty() || tenant.equals(service.getTenant()))
                                    .filter(service -> name.isEmpty() || name.equals(service.getName()))
                                    .map(service -> endpoints(view.state(), service))
                                    .toList())
                            .setRevision(view.revision())
                            .build());
        });
    }

    private static ServiceEndpoints endpoints(ClusterState state, Service service) {
        ServiceEndpoints.Builder endpoints = ServiceEndpoints.newBuilder()
                .setName(service.getName())
                .setTenant(service.getTenant())
                .setMetricsPath(service.hasScaling() ? service.getScaling().getPath() : "/metrics");
        String metricsPort = service.getScaling().getPort();
        List<Replica> ready = ReadyReplicas.of(state, service);
        addHealthCheck(
                endpoints,
                ready.stream()
                        .map(replica -> state.job(replica.getJobUid())
                                .orElseThrow()
                                .job()
                                .getReplicaOf())
                        .toList());
        for (Replica replica : ready) {
            endpoints
                    .addEndpointsBuilder()
                    .setReplica(replica.getName())
                    .setVersion(replica.getVersion())
                    .setNode(replica.getNode())
                    .setAddress(replica.getEndpoint())
                    .setMetricsAddress(
                            metricsPort.isEmpty() ? replica.getEndpoint() : address(state, replica, metricsPort));
        }
        return endpoints.build();
    }

    /** A router checks all endpoints alike, though during a rollout their versions may have different probes. */
    private static void addHealthCheck(ServiceEndpoints.Builder endpoints, List<ReplicaOf> replicas) {
        List<String> paths = replicas.stream()
                .map(replica -> List.of("", replica.getPort())
                                .contains(replica.getReadiness().getPort())
                        ? replica.getReadiness().getPath()
                        : "")
                .distinct()
                .toList();
        if (paths.size() == 1 && !paths.get(0).isEmpty()) {
            endpoints
                    .setHealthPath(paths.get(0))
                    .setHealthTimeoutMillis(replicas.stream()
                            .mapToLong(replica -> replica.getReadiness().getTimeoutMillis())
                            .max()
                            .orElseThrow());
        }
    }

    /** Of a named port of the probed task; empty if the replica has no such port. */
    private static String address(ClusterState state, Replica replica, String portName) {
        JobEntry entry = state.job(replica.getJobUid()).orElseThrow();
        return entry.tasks().stream()
                .filter(task -> task.getIndex() == 0 && task.getGroup().equals(Services.probedGroup(entry.job())))
                .findFirst()
                .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()))
                .map(allocation -> Services.portNumber(entry.job(), allocation, portName))
                .filter(port -> port != 0)
                .flatMap(port ->
                        state.node(replica.getNode()).map(node -> Services.endpoint(Services.host(node.node()), port)))
                .orElse("");
    }
}
