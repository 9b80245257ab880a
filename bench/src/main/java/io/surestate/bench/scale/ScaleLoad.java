package io.surestate.bench.scale;

import com.google.errorprone.annotations.FormatMethod;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Job;
import io.surestate.bench.commit.SubmitCancelLoop;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.Callers;
import io.surestate.bench.harness.FakeJobs;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.bench.harness.ServerPauses;
import io.surestate.bench.harness.ServerRestart;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.server.config.ServerConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout.Timing;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures three servers with many simulated nodes, which send heartbeats and telemetry, and many running tasks. */
@Command(
        name = "ScaleLoad",
        description = "Measure memory, commits, pauses and restart time with many nodes and live tasks.")
public final class ScaleLoad implements Callable<Integer> {
    private static final int TASKS_PER_JOB = 100;
    /** Simulated nodes have 64 cores, so a node takes at most 21 tasks. */
    private static final int TASK_MILLICORES = 3_000;

    private static final int TASKS_PER_NODE = 20;
    /** One thread simulates all nodes and tasks, and would fall behind the default heartbeat. {@link AgentFleet} uses that. */
    private static final Timing TIMING = new Timing(
            Duration.ofSeconds(60),
            Duration.ofSeconds(2),
            Duration.ofSeconds(5),
            ServerConfig.ELECTION_TIMEOUT_DEFAULT);

    private static final int CALLERS = 4;
    private static final int IN_FLIGHT = 64;
    private static final int TURN_SECONDS = 10;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    @Parameters(
            index = "0",
            paramLabel = "NODES",
            converter = IntegerArgument.Positive.class,
            description = "Simulated nodes of eight devices; each gets " + TASKS_PER_NODE + " tasks.")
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
        if (nodes > NodeLimits.NODES_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "NODES: " + nodes + " (expected: at most " + NodeLimits.NODES_MAX + ")");
        }
        BenchCluster.useShippedFlags(
                ServerPauses.JVM_FLAG, "-Xmx" + heapGibibytes + "g", "-Dsurestate.agentPollMillis=1000");
        BenchCluster.run(layout -> layout.with(TIMING), (cluster, api, threads) -> {
            long began = System.nanoTime();
            cluster.startFakeNodes("fake", nodes + "x8");
            ReadyNodes.await(api, nodes);
            print("%d nodes ready after %.0f s", nodes, secondsSince(began));
            fill(api, threads);
            print("idle: the leader uses %d ms of CPU per second", leaderMillisPerSecond(cluster, api));
            print("%s", SubmitCancelLoop.atLeader(api.client()).run(IN_FLIGHT, TURN_SECONDS, TURN_SECONDS));
            print(
                    "%s; term %d, %d nodes ready",
                    ServerPauses.of(cluster),
                    api.status().getTerm(),
                    api.status().getNodesReady());
            print("live heap of the leader: %d MiB", liveBytes(leader(cluster, api)) >> 20);
            cluster.killAgent("fake");
            IntStream.range(0, cluster.layout().size()).forEach(cluster::killServer);
            print("all killed: %.1f s to the first answer", ServerRestart.seconds(cluster, api.client()));
        });
        return CommandLine.ExitCode.OK;
    }

    private void fill(Api api, ExecutorService threads) throws InterruptedException {
        int tasks = nodes * TASKS_PER_NODE;
        int jobs = (tasks + TASKS_PER_JOB - 1) / TASKS_PER_JOB;
        long began = System.nanoTime();
        Callers.run(threads, CALLERS, jobs, number -> {
            int count = Math.min(TASKS_PER_JOB, tasks - number * TASKS_PER_JOB);
            Job.Builder job = FakeJobs.job("live-" + number, count, 0, 0, TimeUnit.DAYS.toMillis(1));
            job.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .getResourcesBuilder()
                    .clearDevices()
                    .setCpuMillicores(TASK_MILLICORES);
            api.submit(job.build());
        });
        StallTimeout.ORDINARY.awaitNone(
                () -> tasks - api.status().getAllocations(), Duration.ofMillis(200), () -> "tasks are not allocated");
        print("%d tasks allocated after %.0f s", tasks, secondsSince(began));
        StallTimeout.ORDINARY.awaitNone(
                () -> api.job("live-" + (jobs - 1)).getJob().getStatus().getStartedMillis() == 0 ? 1 : 0,
                Duration.ofMillis(200),
                () -> "the last job does not start");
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

    private static double secondsSince(long beganNanos) {
        return (System.nanoTime() - beganNanos) / NANOS_PER_SECOND;
    }

    @FormatMethod
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
