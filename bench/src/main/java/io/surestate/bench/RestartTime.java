package io.surestate.bench;

import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.client.ClusterClient;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Three servers take jobs until they have a long history; then all are killed at once and started again. */
@Command(
        name = "RestartTime",
        description = "Time from the start of three killed servers with many finished jobs to their first answer.")
final class RestartTime implements Callable<Integer> {
    private static final int SERVERS = 3;
    private static final int IN_FLIGHT = 256;
    private static final Duration ANSWER = Duration.ofMinutes(10);
    private static final double NANOS_PER_SECOND = 1e9;

    @Parameters(
            arity = "1..*",
            paramLabel = "JOBS",
            converter = WholeNumber.Positive.class,
            description = "Finished jobs at which the servers are killed under load, ascending.")
    private List<Integer> marks = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.run((cluster, api, threads) -> {
            for (int jobs : marks) {
                SubmitCancelLoop loop = SubmitCancelLoop.atLeader(api.client());
                CountDownLatch ended = loop.start(IN_FLIGHT);
                StallLimit.ORDINARY.awaitNone(
                        () -> Math.max(0, jobs - api.status().getJobsFinished()),
                        Duration.ofSeconds(1),
                        () -> "no job finishes");
                loop.stop();
                for (int server = 0; server < SERVERS; server++) {
                    cluster.killServer(server);
                }
                ended.await();
                double took = restart(cluster, api.client());
                System.out.printf(
                        Locale.ROOT,
                        "%d finished jobs: %.1f s to the first answer%n",
                        api.status().getJobsFinished(),
                        took);
            }
        });
        return CommandLine.ExitCode.OK;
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
