package io.surestate.server.subsystem.discovery;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.ClusterMembers;
import io.surestate.api.v1.DiscoveryGrpc;
import io.surestate.api.v1.GetMembersRequest;
import io.surestate.api.v1.GetMembersResponse;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.SampleAgentTlsRequest;
import io.surestate.api.v1.SampleAgentTlsResponse;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Replies;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.subsystem.ServerContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Implements the Discovery gRPC service, and remembers which login hosts have refused their certificate files. Thread-safe. */
final class DiscoveryService extends DiscoveryGrpc.DiscoveryImplBase {
    private static final int LOGINS_MAX = 100;

    private final ServerContext server;
    private final Supplier<ClusterMembers> members;
    private final ConnectedAgents agents;
    /** A login host calls every second, until it moves to another server. */
    private final Cache<String, Boolean> reloadFailed = CacheBuilder.newBuilder()
            .maximumSize(LOGINS_MAX)
            .expireAfterWrite(Duration.ofMinutes(1))
            .build();

    DiscoveryService(ServerContext server, Supplier<ClusterMembers> members, ConnectedAgents agents) {
        this.server = server;
        this.members = members;
        this.agents = agents;
    }

    @Override
    public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> caller) {
        Replies.read(caller, () -> {
            Identity host = Callers.current();
            if (host.getRole() == Role.ROLE_LOGIN && request.hasTlsReloadFailed()) {
                reloadFailed.put(host.getPrincipal().replace("login:", ""), request.getTlsReloadFailed());
            }
            ClusterMembers present = members.get();
            boolean votes = present.getServersList().stream()
                    .anyMatch(member -> member.getId().equals(server.serverId()));
            return CompletableFuture.completedFuture(GetMembersResponse.newBuilder()
                    .setServerId(server.serverId())
                    .setMembers(present)
                    .setCurrent(votes && server.log().leadership().leaderId().isPresent())
                    .build());
        });
    }

    @Override
    public void sampleAgentTls(SampleAgentTlsRequest request, StreamObserver<SampleAgentTlsResponse> caller) {
        Replies.read(
                caller,
                () -> CompletableFuture.completedFuture(SampleAgentTlsResponse.newBuilder()
                        .addAllAgents(agents.sample())
                        .build()));
    }

    void sample(Samples samples) {
        reloadFailed.asMap().forEach((host, failed) -> samples.flag(Metric.LOGIN_TLS_RELOAD_FAILED, failed, host));
    }
}
