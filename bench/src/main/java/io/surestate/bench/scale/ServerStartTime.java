package io.surestate.bench.scale;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ServerRestart;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures the restart of one server that has the machine to itself. It is killed as soon as its last job has started. */
@Command(
        name = "ServerStartTime",
        description = "Measure the time from restarting one killed server with many live tasks to its first response.")
public final class ServerStartTime implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "NODES",
            converter = IntegerArgument.Positive.class,
            description = "Simulated nodes of eight devices; each gets " + FullCluster.TASKS_PER_NODE + " tasks.")
    private int nodes;

    @Parameters(
            index = "1",
            paramLabel = "HEAP_GIB",
            converter = IntegerArgument.Positive.class,
            description = "Heap of the server, and of the process that simulates the nodes.")
    private int heapGibibytes;

    @Parameters(
            index = "2",
            paramLabel = "KILLS",
            converter = IntegerArgument.Positive.class,
            description = "Restarts to measure.")
    private int kills;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        FullCluster.requireNodes(spec, nodes);
        BenchCluster.useShippedFlags("-Xmx" + heapGibibytes + "g", "-Dsurestate.agentPollMillis=1000");
        BenchCluster.run(1, layout -> layout.with(FullCluster.TIMING), (cluster, api, threads) -> {
            FullCluster.fill(cluster, api, threads, nodes);
            cluster.killAgent(FullCluster.AGENT);
            for (int kill = 0; kill < kills; kill++) {
                cluster.killServer(0);
                double seconds = ServerRestart.seconds(cluster, api.client());
                Duration cpu =
                        cluster.serverProcess(0).info().totalCpuDuration().orElseThrow();
                System.out.printf(
                        Locale.ROOT,
                        "%d tasks, killed: %.1f s to the first answer, %d ms of CPU%n  %s%n",
                        api.status().getAllocations(),
                        seconds,
                        cpu.toMillis(),
                        ServerRestart.phases(cluster));
            }
        });
        return CommandLine.ExitCode.OK;
    }
}
