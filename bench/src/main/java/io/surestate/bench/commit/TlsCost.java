package io.surestate.bench.commit;

import io.surestate.api.Tokens;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Loads a plain and a secured cluster in turns, so that drift of the machine affects both alike. */
@Command(name = "TlsCost", description = "Measure commands per second with TLS and a token, and without.")
public final class TlsCost implements Callable<Integer> {
    private static final int ROUND_SECONDS = 4;
    private static final Duration START_MAX = Duration.ofMinutes(2);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "IN_FLIGHT",
            converter = IntegerArgument.Positive.class,
            description = "Concurrent commands. Default: 256.")
    private int inFlight = 256;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ROUNDS",
            converter = IntegerArgument.Positive.class,
            description = "Turns of each cluster. Default: 8.")
    private int rounds = 8;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "WARM_UP_SECONDS",
            converter = IntegerArgument.Positive.class,
            description = "Warm-up time of each cluster. Default: 90.")
    private int warmUpSeconds = 90;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        String token = Tokens.generate();
        BenchCluster.run((plainCluster, plain, plainThreads) -> BenchCluster.run(
                layout -> layout.secured(AuthConfig.withBootstrapToken(token)), (cluster, admin, threads) -> {
                    try (Api secured = new Api(
                            cluster.layout().endpoints(), cluster.layout().pki().token(token))) {
                        compare(plain, secured);
                    }
                }));
        return CommandLine.ExitCode.OK;
    }

    private void compare(Api plain, Api secured) throws InterruptedException {
        for (Api api : List.of(plain, secured)) {
            Awaitility.await()
                    .atMost(START_MAX)
                    .ignoreExceptions()
                    .until(() -> api.status().getServersReachable() == 3);
        }
        load("warm-up, plain", plain, warmUpSeconds);
        load("warm-up, secured", secured, warmUpSeconds);
        long plainCommands = 0;
        long securedCommands = 0;
        for (int round = 0; round < rounds; round++) {
            plainCommands += load("plain", plain, ROUND_SECONDS);
            securedCommands += load("secured", secured, ROUND_SECONDS);
        }
        int seconds = rounds * ROUND_SECONDS;
        System.out.printf(
                Locale.ROOT,
                "plain %d commands/s, secured %d commands/s, cost %.1f %%%n",
                plainCommands / seconds,
                securedCommands / seconds,
                100.0 * (plainCommands - securedCommands) / plainCommands);
    }

    private long load(String label, Api api, int seconds) throws InterruptedException {
        ClosedLoop.Result result = SubmitCancelLoop.atLeader(api.client()).run(inFlight, seconds, 1);
        System.out.printf(Locale.ROOT, "%-17s %s%n", label, result);
        return result.perSecond() * seconds;
    }
}
