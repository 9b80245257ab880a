package io.surestate.bench.recovery;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures leader failover time on three idle server processes with the default election timeout. */
@Command(
        name = "FailoverTime",
        description = "Measure the time from SIGKILL of the leader to the next acknowledged submit through a survivor.")
public final class FailoverTime implements Callable<Integer> {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int WARM_UP_JOBS = 200;

    @Parameters(
            paramLabel = "TRIALS",
            converter = IntegerArgument.Positive.class,
            defaultValue = "10",
            description = "Kills of a leader (default: ${DEFAULT-VALUE}).")
    private int trials;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            List<Long> millis = measure(cluster, api, trials);
            System.out.printf(
                    "leader kill to next commit: min %d median %d p99 %d max %d ms, %d trials%n",
                    millis.get(0),
                    millis.get(trials / 2),
                    millis.get((int) Math.ceil(0.99 * trials) - 1),
                    millis.get(trials - 1),
                    trials);
        });
        return CommandLine.ExitCode.OK;
    }

    /** Milliseconds of each trial, sorted. */
    public static List<Long> measure(ProcessCluster cluster, Api api, int trials) {
        return IntStream.range(0, trials)
                .mapToObj(trial -> failover(cluster, api, trial))
                .sorted()
                .toList();
    }

    private static long failover(ProcessCluster cluster, Api api, int trial) {
        Digests.awaitEqual(cluster.layout());
        for (int i = 0; i < WARM_UP_JOBS; i++) {
            submit(api, "before-" + trial + "-" + i);
        }
        int leader = BenchCluster.leaderIndex(api);
        long killed = System.nanoTime();
        cluster.killServer(leader);
        submit(api, "after-" + trial);
        long took = System.nanoTime() - killed;
        cluster.restartServer(leader);
        return took / NANOS_PER_MILLI;
    }

    /** The client retries under the same request id. */
    private static void submit(Api api, String name) {
        api.submit(Api.shellJob(name, 1, "true"), name);
    }
}
