package io.surestate.bench.commit;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.testkit.cluster.DeviceRace;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures commit throughput while clients compete for devices. Uses 32 nodes and three servers, and kills the leader
 * halfway. A release follows each commit, so there are twice as many commands.
 */
@Command(
        name = "DeviceRaceLoad",
        description =
                "Measure commits per second of clients that race for 256 devices, and check for double allocation at every revision.")
public final class DeviceRaceLoad implements Callable<Integer> {
    private static final int NODES = 32;
    private static final double NANOS_PER_SECOND = 1e9;

    @Parameters(
            index = "0",
            paramLabel = "CLIENTS",
            converter = IntegerArgument.Positive.class,
            defaultValue = "32",
            description = "Concurrent clients (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Parameters(
            index = "1",
            paramLabel = "COMMITS",
            converter = IntegerArgument.Positive.class,
            defaultValue = "1000",
            description = "Commits of each client (default: ${DEFAULT-VALUE}).")
    private int commits;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.run((cluster, api, threads) -> {
            cluster.startFakeNodes("fake", NODES + "x8");
            ReadyNodes.await(api, NODES);
            int leader = BenchCluster.leaderIndex(api);
            DeviceRace.Result result = new DeviceRace(cluster.layout().endpoints()).run(clients, commits, () -> {
                cluster.killServer(leader);
                cluster.restartServer(leader);
            });
            print(result);
            if (!result.problems().isEmpty()) {
                throw new BenchmarkFailed(result.problems().size() + " revisions were wrong");
            }
        });
        return CommandLine.ExitCode.OK;
    }

    private void print(DeviceRace.Result result) {
        double seconds = result.nanos() / NANOS_PER_SECOND;
        System.out.printf(
                "%d clients, %d devices: %d commits and as many releases, %d refused, in %.1f s = %.0f commits/s;"
                        + " %d revisions seen, problems: %s%n",
                clients,
                8 * NODES,
                result.committed(),
                result.refused(),
                seconds,
                result.committed() / seconds,
                result.revisionsSeen(),
                result.problems());
    }
}
