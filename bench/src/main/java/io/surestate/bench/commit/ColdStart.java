package io.surestate.bench.commit;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures how the commit rate of a new server rises while the JVM compiles its code. */
@Command(
        name = "ColdStart",
        description = "Measure how long one new server takes to reach four fifths of its commit rate.")
public final class ColdStart implements Callable<Integer> {
    private static final int IN_FLIGHT = 256;
    private static final int GENERATOR_WARM_UP_SECONDS = 30;
    private static final int WINDOW_SECONDS = 3;
    private static final double SHARE = 0.8;

    @Parameters(
            paramLabel = "SECONDS",
            converter = IntegerArgument.Positive.class,
            defaultValue = "90",
            description = "Of load; the last quarter gives the warm rate (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        // On a server of its own, so that the measurement does not include the load generator's warm-up.
        rates(GENERATOR_WARM_UP_SECONDS);
        List<Long> rates = rates(seconds);
        System.out.println("commits in each second: " + rates);
        System.out.printf(Locale.ROOT, "80%% of %,.0f commits/s after %d s%n", warmRate(rates), secondsToWarm(rates));
        return CommandLine.ExitCode.OK;
    }

    private static List<Long> rates(int seconds) throws IOException, InterruptedException {
        List<Long> rates = new ArrayList<>();
        BenchCluster.run(1, layout -> layout.withDefaultTiming(), (cluster, api, threads) -> {
            ClaimReleaseLoop.startNodes(cluster, api);
            ClosedLoop load = ClaimReleaseLoop.atLeader(api, 1);
            CountDownLatch ended = load.start(IN_FLIGHT);
            while (rates.size() < seconds) {
                long before = load.succeeded();
                TimeUnit.SECONDS.sleep(1);
                rates.add(load.succeeded() - before);
            }
            load.stop();
            ended.await();
            load.requireNoFailure();
        });
        return rates;
    }

    /** The first second at which the mean of the last few reaches the share of the warm rate. */
    static int secondsToWarm(List<Long> rates) {
        double wanted = SHARE * warmRate(rates);
        return IntStream.rangeClosed(1, rates.size())
                .filter(end -> mean(rates.subList(Math.max(0, end - WINDOW_SECONDS), end)) >= wanted)
                .findFirst()
                .orElse(rates.size());
    }

    private static double warmRate(List<Long> rates) {
        return mean(rates.subList(rates.size() * 3 / 4, rates.size()));
    }

    private static double mean(List<Long> rates) {
        return rates.stream().mapToLong(Long::longValue).average().orElseThrow();
    }
}
