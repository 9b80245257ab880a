package io.surestate.bench.faults;

import io.grpc.StatusRuntimeException;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetDigestRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.StateDigest;
import io.surestate.bench.faults.history.Event.Digests;
import io.surestate.client.Endpoint;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Asks whether the cluster is whole. Not thread-safe. */
final class ClusterHealth {
    private static final Duration CALL = Duration.ofSeconds(2);

    private final ClusterLayout layout;
    private final int nodes;

    ClusterHealth(ClusterLayout layout, int nodes) {
        this.layout = layout;
        this.nodes = nodes;
    }

    /** The cluster while all servers follow one leader, and all nodes are ready. */
    record Whole(String leader, Digests digests) {}

    /** Opens new connections, since old ones may still be backing off from a fault. */
    Optional<Whole> check() {
        try (Api api = new Api(layout.endpoints(), layout.admin(), CALL)) {
            GetStatusResponse status = api.status();
            if (status.getNodesReady() < nodes || status.getServersReachable() < layout.size()) {
                return Optional.empty();
            }
            Map<String, String> digests = new TreeMap<>();
            for (Endpoint server : layout.endpoints()) {
                StateDigest digest = ClusterGrpc.newBlockingStub(api.client().channel(server))
                        .withDeadlineAfter(CALL)
                        .getDigest(GetDigestRequest.newBuilder()
                                .setRevision(status.getRevision())
                                .build())
                        .getDigest();
                digests.put(digest.getServerId(), digest.getDigest());
            }
            return Optional.of(new Whole(status.getLeaderId(), new Digests(status.getRevision(), digests)));
        } catch (SurestateException | StatusRuntimeException notYet) {
            return Optional.empty();
        }
    }
}
