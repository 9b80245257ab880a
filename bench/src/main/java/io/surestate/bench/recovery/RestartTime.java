package io.surestate.bench.recovery;

import io.surestate.bench.commit.ClosedLoop;
import io.surestate.bench.commit.SubmitCancelLoop;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.SeededHistory;
import io.surestate.bench.harness.ServerRestart;
import io.surestate.testkit.cluster.Api;
import java.io.IOException;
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
public final class RestartTime implements Callable<Integer> {
    private static final int SERVERS = 3;
    private static final int IN_FLIGHT = 256;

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
            SeededHistory.add(cluster, api, jobs);
            report("stopped", ServerRestart.seconds(cluster, api.client()), api);
            for (int kill = 0; kill < kills; kill++) {
                ClosedLoop loop = SubmitCancelLoop.atLeader(api.client());
                CountDownLatch ended = loop.start(IN_FLIGHT);
                TimeUnit.SECONDS.sleep(LOAD_SECONDS);
                loop.stop();
                IntStream.range(0, SERVERS).forEach(cluster::killServer);
                ended.await();
                report("killed under load", ServerRestart.seconds(cluster, api.client()), api);
                System.out.println("  " + ServerRestart.phases(cluster));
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
}
