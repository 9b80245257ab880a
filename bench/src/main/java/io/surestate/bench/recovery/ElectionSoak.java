package io.surestate.bench.recovery;

import io.surestate.bench.commit.ClosedLoop;
import io.surestate.bench.commit.SubmitCancelLoop;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ServerPauses;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Counts elections of three healthy servers with the default timeouts under sustained load. */
@Command(
        name = "ElectionSoak",
        description = "Count elections and measure pauses at four fifths of the highest commit rate.")
public final class ElectionSoak implements Callable<Integer> {
    private static final int IN_FLIGHT = 256;
    private static final int WARM_UP_SECONDS = 90;
    private static final int PEAK_SECONDS = 20;
    private static final double LOAD = 0.8;

    @Parameters(
            index = "0",
            paramLabel = "SECONDS",
            converter = IntegerArgument.Positive.class,
            description = "Duration of the load, after two minutes that find the highest rate.")
    private int seconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags(ServerPauses.JVM_FLAG);
        BenchCluster.run(ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            api.submit(Api.shellJob("first", 1, "true"));
            ClosedLoop.Result peak =
                    SubmitCancelLoop.atLeader(api.client()).run(IN_FLIGHT, PEAK_SECONDS, WARM_UP_SECONDS);
            System.out.println("highest rate: " + peak);
            long term = api.status().getTerm();
            System.out.println("sustained: " + sustain(api, Math.max(1, Math.round(LOAD * peak.perSecond()))));
            System.out.printf(
                    Locale.ROOT,
                    "%d elections in %d s; %s%n",
                    api.status().getTerm() - term,
                    seconds,
                    ServerPauses.of(cluster));
        });
        return CommandLine.ExitCode.OK;
    }

    private ClosedLoop.Result sustain(Api api, long perSecond) throws InterruptedException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            return SubmitCancelLoop.atLeader(api.client())
                    .paced(perSecond, timer)
                    .run(IN_FLIGHT, seconds, 0);
        } finally {
            timer.shutdownNow();
        }
    }
}
