package io.surestate.bench.harness;

import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.client.ClusterClient;
import io.surestate.testkit.cluster.ProcessCluster;
import java.time.Duration;
import java.util.stream.IntStream;

/** Starts all servers of a cluster that is down. */
public final class ServerRestart {
    private static final Duration ANSWER = Duration.ofMinutes(10);
    private static final double NANOS_PER_SECOND = 1e9;

    private ServerRestart() {}

    /** Returns the time until they answer a linearizable read. */
    public static double seconds(ProcessCluster cluster, ClusterClient client) {
        long began = System.nanoTime();
        IntStream.range(0, cluster.layout().size()).forEach(cluster::restartServer);
        client.call(NodesGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance(), ANSWER);
        return (System.nanoTime() - began) / NANOS_PER_SECOND;
    }
}
