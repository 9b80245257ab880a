package io.surestate.bench.scale;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Job;
import io.surestate.bench.harness.Callers;
import io.surestate.bench.harness.FakeJobs;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.server.config.ServerConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout.Timing;
import io.surestate.testkit.cluster.ProcessCluster;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Fills a cluster with simulated nodes and running tasks. */
final class FullCluster {
    static final String AGENT = "fake";
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int TASKS_PER_JOB = 100;
    /** Simulated nodes have 64 cores, so a node takes at most 21 tasks. */
    private static final int TASK_MILLICORES = 3_000;

    static final int TASKS_PER_NODE = 20;
    /** One thread simulates all nodes and tasks, and would fall behind the default heartbeat. */
    static final Timing TIMING = new Timing(
            Duration.ofSeconds(60),
            Duration.ofSeconds(2),
            Duration.ofSeconds(5),
            ServerConfig.ELECTION_TIMEOUT_DEFAULT);

    private static final int CALLERS = 4;

    private FullCluster() {}

    static void requireNodes(CommandSpec spec, int nodes) {
        if (nodes > NodeLimits.NODES_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "NODES: " + nodes + " (expected: at most " + NodeLimits.NODES_MAX + ")");
        }
    }

    /** Returns when the last job has started. */
    static void fill(ProcessCluster cluster, Api api, ExecutorService threads, int nodes) throws InterruptedException {
        long began = System.nanoTime();
        cluster.startFakeNodes(AGENT, nodes + "x8");
        ReadyNodes.await(api, nodes);
        System.out.printf(Locale.ROOT, "%d nodes ready after %.0f s%n", nodes, secondsSince(began));
        submit(api, threads, nodes);
    }

    private static void submit(Api api, ExecutorService threads, int nodes) throws InterruptedException {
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
        System.out.printf(Locale.ROOT, "%d tasks allocated after %.0f s%n", tasks, secondsSince(began));
        StallTimeout.ORDINARY.awaitNone(
                () -> api.job("live-" + (jobs - 1)).getJob().getStatus().getStartedMillis() == 0 ? 1 : 0,
                Duration.ofMillis(200),
                () -> "the last job does not start");
    }

    private static double secondsSince(long beganNanos) {
        return (System.nanoTime() - beganNanos) / NANOS_PER_SECOND;
    }
}
