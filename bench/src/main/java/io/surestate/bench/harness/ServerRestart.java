package io.surestate.bench.harness;

import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.client.ClusterClient;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts all servers of a cluster that is down. */
public final class ServerRestart {
    private static final Duration ANSWER = Duration.ofMinutes(10);
    private static final double NANOS_PER_SECOND = 1e9;

    private static final Pattern PHASE = Pattern.compile("phase=(\\w+) millis=(\\d+)(.*)");

    private ServerRestart() {}

    /** Returns the time until they answer a linearizable read. */
    public static double seconds(ProcessCluster cluster, ClusterClient client) {
        long began = System.nanoTime();
        IntStream.range(0, cluster.layout().size()).forEach(cluster::restartServer);
        client.call(NodesGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance(), ANSWER);
        return (System.nanoTime() - began) / NANOS_PER_SECOND;
    }

    /** Returns the phases of the first server's last start, as its log has them. */
    public static String phases(ProcessCluster cluster) throws IOException {
        String log = Files.readString(cluster.log("s1"));
        return PHASE.matcher(log.substring(log.lastIndexOf("Starting surestated")))
                .results()
                .map(phase -> phase.group(1) + " " + phase.group(2) + " ms" + phase.group(3))
                .collect(Collectors.joining(", "));
    }
}
