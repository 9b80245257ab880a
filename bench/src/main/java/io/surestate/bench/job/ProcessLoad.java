package io.surestate.bench.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.WatchFilter;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.Callers;
import io.surestate.bench.harness.CpuGroup;
import io.surestate.bench.harness.CpuTimes;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.client.ClusterClient;
import io.surestate.client.ClusterView;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures throughput, latency and CPU usage (per job and idle) for jobs that run real processes. Uses three servers
 * and real 64-slot agents, which share one JVM to save memory.
 */
@Command(
        name = "ProcessLoad",
        description = "Measure jobs per second and CPU time per job for jobs of one real process each, on real agents.")
public final class ProcessLoad implements Callable<Integer> {
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final double NANOS_PER_SECOND = 1e9;
    private static final long NANOS_PER_MICRO = 1_000;
    private static final long MICROS_MAX = 600_000_000;
    private static final double MICROS_PER_MILLI = 1_000;
    private static final int IDLE_SECONDS = 10;
    private static final long TASK_BYTES = 64L << 20;

    @Parameters(
            index = "0",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Jobs to measure with.")
    private int jobs;

    @Parameters(
            index = "1",
            paramLabel = "CALLERS",
            converter = IntegerArgument.Positive.class,
            description = "Callers that submit at the same time.")
    private int callers;

    @Parameters(index = "2", paramLabel = "AGENTS", converter = IntegerArgument.Positive.class, description = "Agents.")
    private int agents;

    @Parameters(
            index = "3",
            paramLabel = "WARM_UP_JOBS",
            converter = IntegerArgument.NotNegative.class,
            description = "Warm-up jobs.")
    private int warmUpJobs;

    @Parameters(
            index = "4",
            paramLabel = "MILLICORES",
            converter = IntegerArgument.NotNegative.class,
            description = "Millicores of a task: 31 for 64 slots of two cores, 0 for tasks that are not pinned.")
    private int millicores;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (CpuGroup cpu = CpuGroup.enter()) {
            BenchCluster.run((cluster, api, threads) -> {
                cluster.startAgents("n", agents, "0-1", "4Gi");
                ReadyNodes.await(api, agents);
                WatchFilter jobsOnly = WatchFilter.newBuilder().setJobs(true).build();
                try (ClusterView view = ClusterView.open(api.client(), jobsOnly, threads)) {
                    run(api.client(), view, threads, cpu, "warm", warmUpJobs);
                    System.out.println(idle(cpu));
                    System.out.println(run(api.client(), view, threads, cpu, "load", jobs));
                }
            });
        }
        return CommandLine.ExitCode.OK;
    }

    /** Measures the CPU usage of the idle cluster. */
    private static String idle(CpuGroup cpu) throws IOException, InterruptedException {
        CpuTimes before = CpuTimes.now(cpu);
        Thread.sleep(IDLE_SECONDS * 1_000L);
        return CpuTimes.now(cpu).since(before).perEach(IDLE_SECONDS, "second without a job");
    }

    private String run(
            ClusterClient client, ClusterView view, ExecutorService threads, CpuGroup cpu, String prefix, int count)
            throws IOException, InterruptedException {
        Map<String, Long> submittedNanos = new ConcurrentHashMap<>();
        JobProgress progress =
                new JobProgress(prefix, count, name -> JobPhases.now(client, name), StallTimeout.ORDINARY);
        view.addListener(progress);
        long revision = view.picture().revision();
        CpuTimes before = CpuTimes.now(cpu);
        long began = System.nanoTime();
        Callers.run(threads, callers, count, number -> {
            String name = progress.name(number);
            submittedNanos.put(name, System.nanoTime());
            client.call(
                    JobsGrpc.getSubmitJobMethod(),
                    SubmitJobRequest.newBuilder().setJob(job(name)).build(),
                    CALL);
        });
        double accepted = (System.nanoTime() - began) / NANOS_PER_SECOND;
        progress.awaitFinished();
        double finished = (System.nanoTime() - began) / NANOS_PER_SECOND;
        CpuTimes used = CpuTimes.now(cpu).since(before);
        view.removeListener(progress);
        Histogram micros = micros(submittedNanos, progress.finishedNanos());
        return String.format(
                Locale.ROOT,
                "%d jobs, %d succeeded, %d callers: accepted %.0f jobs/s; submit to finished %.0f jobs/s, p50 %.0f ms, p90 %.0f ms, p99 %.0f ms; %.2f log entries per job%n%s",
                count,
                progress.succeeded(),
                callers,
                count / accepted,
                count / finished,
                micros.getValueAtPercentile(50) / MICROS_PER_MILLI,
                micros.getValueAtPercentile(90) / MICROS_PER_MILLI,
                micros.getValueAtPercentile(99) / MICROS_PER_MILLI,
                (double) (view.picture().revision() - revision) / count,
                used.perEach(count, "job"));
    }

    private static Histogram micros(Map<String, Long> submittedNanos, Map<String, Long> finishedNanos) {
        Histogram micros = new Histogram(MICROS_MAX, 3);
        submittedNanos.forEach((name, submitted) -> micros.recordValue(
                Math.min(MICROS_MAX, (finishedNanos.getOrDefault(name, submitted) - submitted) / NANOS_PER_MICRO)));
        return micros;
    }

    private Job job(String name) {
        return Job.newBuilder()
                .setName(name)
                .setSpec(JobSpec.newBuilder()
                        .addGroups(TaskGroup.newBuilder()
                                .setName("g")
                                .setCount(1)
                                .setResources(Resources.newBuilder()
                                        .setCpuMillicores(millicores)
                                        .setMemoryBytes(TASK_BYTES))
                                .addCommand("true")))
                .build();
    }
}
