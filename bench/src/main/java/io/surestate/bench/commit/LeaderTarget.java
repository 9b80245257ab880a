package io.surestate.bench.commit;

import io.grpc.Channel;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.client.ClusterClient;
import io.surestate.client.ClusterTime;
import io.surestate.client.Endpoint;
import java.time.Duration;
import java.util.List;

/**
 * The leader that a load sends its commands to.
 *
 * @param clusterAheadMillis cluster time less this machine's wall clock
 */
record LeaderTarget(Channel channel, long clusterAheadMillis, OutcomeLifetime lifetime) {
    private static final Duration FIND_LEADER = Duration.ofSeconds(30);

    static LeaderTarget of(ClusterClient client) {
        long clusterMillis = ClusterTime.of(
                client.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), FIND_LEADER));
        long ahead = clusterMillis - System.currentTimeMillis();
        List<Server> servers = client.call(
                        ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance(), FIND_LEADER)
                .getServersList();
        return servers.stream()
                .filter(server -> server.getRole() == ServerRole.SERVER_ROLE_LEADER)
                .map(server -> new LeaderTarget(
                        client.channel(Endpoint.parse(server.getClientAddress())), ahead, new OutcomeLifetime()))
                .findFirst()
                .orElseThrow(() -> new BenchmarkFailed("no leader among " + servers));
    }

    RequestHeader header(String requestId) {
        return RequestHeader.newBuilder()
                .setRequestId(requestId)
                .setExpiresMillis(lifetime.nextExpiry(System.currentTimeMillis() + clusterAheadMillis))
                .build();
    }
}
