package io.surestate.bench.scale;

import com.google.errorprone.annotations.FormatMethod;
import io.surestate.bench.commit.SubmitCancelLoop;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ServerPauses;
import io.surestate.bench.harness.ServerRestart;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures three servers with many simulated nodes, which send heartbeats and telemetry, and many running tasks. */
@Command(
        name = "ScaleLoad",
        description = "Measure memory, commits, pauses and restart time with many nodes and live tasks.")
public final class ScaleLoad implements Callable<Integer> {
    private static final int IN_FLIGHT = 64;
    private static final int TURN_SECONDS = 10;

    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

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
            description = "Heap of each server, and of the process that simulates the nodes.")
    private int heapGibibytes;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        FullCluster.requireNodes(spec, nodes);
        BenchCluster.useShippedFlags(
                ServerPauses.JVM_FLAG, "-Xmx" + heapGibibytes + "g", "-Dsurestate.agentPollMillis=1000");
        BenchCluster.run(layout -> layout.with(FullCluster.TIMING), (cluster, api, threads) -> {
            FullCluster.fill(cluster, api, threads, nodes);
            print("idle: the leader uses %d ms of CPU per second", leaderMillisPerSecond(cluster, api));
            print("%s", SubmitCancelLoop.atLeader(api.client()).run(IN_FLIGHT, TURN_SECONDS, TURN_SECONDS));
            print(
                    "%s; term %d, %d nodes ready",
                    ServerPauses.of(cluster),
                    api.status().getTerm(),
                    api.status().getNodesReady());
            print("live heap of the leader: %d MiB", liveBytes(leader(cluster, api)) >> 20);
            cluster.killAgent(FullCluster.AGENT);
            IntStream.range(0, cluster.layout().size()).forEach(cluster::killServer);
            print("all killed: %.1f s to the first answer", ServerRestart.seconds(cluster, api.client()));
        });
        return CommandLine.ExitCode.OK;
    }

    private static long leaderMillisPerSecond(ProcessCluster cluster, Api api) throws InterruptedException {
        ProcessHandle leader = leader(cluster, api);
        TimeUnit.SECONDS.sleep(TURN_SECONDS);
        Duration before = leader.info().totalCpuDuration().orElseThrow();
        TimeUnit.SECONDS.sleep(TURN_SECONDS);
        return leader.info().totalCpuDuration().orElseThrow().minus(before).toMillis() / TURN_SECONDS;
    }

    private static ProcessHandle leader(ProcessCluster cluster, Api api) {
        return cluster.process(api.status().getLeaderId());
    }

    /** Forces a full collection, so pauses are read before. */
    private static long liveBytes(ProcessHandle server) throws IOException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process histogram = new ProcessBuilder(jcmd.toString(), Long.toString(server.pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = LIVE_BYTES.matcher(output);
        if (!total.find()) {
            throw new BenchmarkFailed("jcmd GC.class_histogram: " + output);
        }
        return Long.parseLong(total.group(1));
    }

    @FormatMethod
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
