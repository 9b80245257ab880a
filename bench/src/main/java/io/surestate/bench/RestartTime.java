package io.surestate.bench;

import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.client.ClusterClient;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures the restart of three servers with a long history after all are killed under full load. */
@Command(
        name = "RestartTime",
        description =
                "Measure the time from restarting three killed servers with many finished jobs to their first response.")
final class RestartTime implements Callable<Integer> {
    private static final int SERVERS = 3;
    private static final int IN_FLIGHT = 256;
    private static final Duration ANSWER = Duration.ofMinutes(10);
    private static final double NANOS_PER_SECOND = 1e9;

    private static final int LOAD_SECONDS = 30;

    @Parameters(
            index = "0",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Finished jobs before the load begins.")
    private int jobs;

    @Parameters(
            index = "1",
            paramLabel = "KILLS",
            converter = IntegerArgument.Positive.class,
            description = "Each after " + LOAD_SECONDS + " s of load.")
    private int kills;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run((cluster, api, threads) -> {
            api.submit(Api.shellJob("first", 1, "true"));
            Digests.awaitEqual(cluster.layout());
            IntStream.range(0, SERVERS).forEach(cluster::stopServer);
            SeededHistory.add(cluster.layout(), jobs);
            report("stopped", restart(cluster, api.client()), api);
            for (int kill = 0; kill < kills; kill++) {
                ClosedLoop loop = SubmitCancelLoop.atLeader(api.client());
                CountDownLatch ended = loop.start(IN_FLIGHT);
                TimeUnit.SECONDS.sleep(LOAD_SECONDS);
                loop.stop();
                IntStream.range(0, SERVERS).forEach(cluster::killServer);
                ended.await();
                report("killed under load", restart(cluster, api.client()), api);
            }
        });
        return CommandLine.ExitCode.OK;
    }

    private static void report(String how, double seconds, Api api) {
        System.out.printf(
                Locale.ROOT,
                "%d finished jobs, %s: %.1f s to the first answer%n",
                api.status().getJobsFinished(),
                how,
                seconds);
    }

    private static double restart(ProcessCluster cluster, ClusterClient client) {
        long began = System.nanoTime();
        for (int server = 0; server < SERVERS; server++) {
            cluster.restartServer(server);
        }
        client.call(NodesGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance(), ANSWER);
        return (System.nanoTime() - began) / NANOS_PER_SECOND;
    }
}
