package io.surestate.bench.job;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.Callers;
import io.surestate.bench.harness.CpuTimes;
import io.surestate.bench.harness.FakeJobs;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures three servers under a long queue: first of impossible jobs, then of jobs that wait for a full cluster. */
@Command(
        name = "QueueLoad",
        description = "Measure starts beside impossible jobs, an idle queue, and submits under a long queue.")
public final class QueueLoad implements Callable<Integer> {
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final int FILLING_CALLERS = 128;
    private static final int MEASURED_CALLERS = 2;
    private static final int MEASURED_SUBMITS = 2_000;
    private static final int STARTS = 10;
    private static final int IDLE_SECONDS = 5;
    private static final int IMPOSSIBLE_SHAPES = 1_000;
    private static final int TENANTS = 10;

    @Parameters(
            index = "0",
            paramLabel = "NODES",
            converter = IntegerArgument.Positive.class,
            description = "Simulated nodes of eight devices.")
    private int nodes;

    @Parameters(
            index = "1",
            paramLabel = "IMPOSSIBLE",
            converter = IntegerArgument.Positive.class,
            description = "Jobs that fit no node, of up to 1,000 different requests.")
    private int impossible;

    @Parameters(
            index = "2",
            paramLabel = "WAITING",
            converter = IntegerArgument.Positive.class,
            description = "Jobs of ten tenants that are added once the cluster is full.")
    private int waiting;

    @Option(
            names = "--classes",
            paramLabel = "N",
            description =
                    "Spread the waiting jobs over so many partitions with a limit for each user, with fair share among users. Default: none.")
    private int classes;

    @Option(names = "--users", paramLabel = "N", description = "Users of the waiting jobs. Default: 2000.")
    private int users = 2_000;

    private final AtomicInteger refused = new AtomicInteger();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run((cluster, api, threads) -> {
            cluster.startFakeNodes("fake", nodes + "x8");
            ReadyNodes.await(api, nodes);
            declareClasses(api);
            idle("no jobs");
            Callers.run(
                    threads,
                    FILLING_CALLERS,
                    impossible,
                    number -> submit(api, FakeJobs.job("never-" + number, 1, 9 + number % IMPOSSIBLE_SHAPES, 0, 0)));
            starts(api);
            examined(api);
            idle(impossible + " impossible jobs");
            Callers.run(
                    threads,
                    FILLING_CALLERS,
                    nodes,
                    number -> submit(
                            api, FakeJobs.job("full-" + number, 1, 8, DAY_MILLIS + number * 1_000L, DAY_MILLIS)));
            StallTimeout.ORDINARY.awaitNone(
                    () -> nodes - api.status().getJobsActive(),
                    Duration.ofMillis(200),
                    () -> "the cluster is not full");
            Callers.run(threads, FILLING_CALLERS, waiting, number -> submit(api, waitingJob("waits-", number)));
            submits(api, threads);
            examined(api);
            idle(api.status().getJobsPending() + " pending jobs");
            queries(api);
        });
        return CommandLine.ExitCode.OK;
    }

    private void declareClasses(Api api) {
        if (classes == 0) {
            return;
        }
        ApplyResourcesRequest.Builder request = ApplyResourcesRequest.newBuilder();
        request.addResourcesBuilder().getQueuesettingsBuilder().setUserFairShare(true);
        request.addResourcesBuilder().getJobclassBuilder().setName("unlimited").setIsDefault(true);
        for (int number = 0; number < classes; number++) {
            request.addResourcesBuilder()
                    .getJobclassBuilder()
                    .setName("c" + number)
                    .setPriority(number % 3)
                    .getPerUserBuilder()
                    .getAmountsBuilder()
                    .addDevicesBuilder()
                    .setName("gpu")
                    .setAmount(16);
        }
        api.client().call(ConfigurationGrpc.getApplyResourcesMethod(), request.build(), CALL);
    }

    /** A user belongs to one tenant, and uses any class. */
    private Job.Builder waitingJob(String prefix, int number) {
        Job.Builder job = FakeJobs.job(
                        prefix + number, 1, 1 << number % 4, TimeUnit.MINUTES.toMillis(1 + number % 997), DAY_MILLIS)
                .setTenant("t" + number % TENANTS);
        job.getSpecBuilder()
                .addAnnotationsBuilder()
                .setKey(JobClasses.USER_ANNOTATION)
                .setValue("u" + number % Math.max(1, users));
        if (classes > 0) {
            job.getSpecBuilder().setJobClass("c" + new SplittableRandom(number).nextInt(classes));
        }
        return job;
    }

    private void submit(Api api, Job.Builder job) {
        try {
            api.client()
                    .call(
                            JobsGrpc.getSubmitJobMethod(),
                            SubmitJobRequest.newBuilder()
                                    .setJob(job)
                                    .setAllowFuture(true)
                                    .build(),
                            CALL);
        } catch (SurestateException failed) {
            if (failed.code() != ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED) {
                throw failed;
            }
            if (refused.getAndIncrement() == 0) {
                System.out.println("first refusal: " + failed.getMessage());
            }
        }
    }

    private void starts(Api api) throws InterruptedException {
        long[] waits = new long[STARTS];
        for (int i = 0; i < STARTS; i++) {
            String name = "possible-" + i;
            submit(api, FakeJobs.job(name, 1, 1, 0, 0));
            StallTimeout.ORDINARY.awaitNone(
                    () -> api.job(name).getJob().getStatus().getFinishedMillis() == 0 ? 1 : 0,
                    Duration.ofMillis(50),
                    () -> name + " does not run");
            Job job = api.job(name).getJob();
            waits[i] = job.getStatus().getAllocatedMillis() - job.getCreatedMillis();
        }
        System.out.println(
                "beside " + impossible + " impossible jobs, ms from submitted to allocated: " + Arrays.toString(waits));
    }

    private void submits(Api api, ExecutorService threads) throws InterruptedException {
        Histogram micros = new ConcurrentHistogram(3);
        Callers.run(threads, MEASURED_CALLERS, MEASURED_SUBMITS, number -> {
            long began = System.nanoTime();
            submit(api, waitingJob("measured-", number));
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - began));
        });
        System.out.printf(
                Locale.ROOT,
                "%d pending jobs, %d callers: submit p50 %.1f ms, p99 %.1f ms, max %.1f ms; %d refused in all%n",
                api.status().getJobsPending(),
                MEASURED_CALLERS,
                micros.getValueAtPercentile(50) / 1e3,
                micros.getValueAtPercentile(99) / 1e3,
                micros.getMaxValue() / 1e3,
                refused.get());
    }

    /** Waits until the leader has examined each request once, at a low priority; a new leader begins again. */
    private void examined(Api api) throws InterruptedException {
        long began = System.nanoTime();
        for (int number = Math.max(0, impossible - IMPOSSIBLE_SHAPES); number < impossible; number++) {
            String name = "never-" + number;
            new StallTimeout(Duration.ofMinutes(5))
                    .awaitNone(
                            () -> api.job(name).getPendingReason().contains("tasks fit") ? 0 : 1,
                            Duration.ofMillis(200),
                            () -> name + " has no reason");
        }
        System.out.printf(Locale.ROOT, "all have their reason %.0f s later%n", (System.nanoTime() - began) / 1e9);
    }

    /** The leader loop also serves the heartbeats of all nodes. */
    private static void idle(String queue) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(1);
        long before = CpuTimes.ofThreads("surestate-leade");
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        System.out.printf(
                Locale.ROOT,
                "idle with %s: the leader loops use %d ms of CPU per second%n",
                queue,
                (CpuTimes.ofThreads("surestate-leade") - before) / IDLE_SECONDS);
    }

    private static void queries(Api api) {
        long began = System.nanoTime();
        api.client()
                .call(
                        SchedulingGrpc.getGetQueueMethod(),
                        GetQueueRequest.newBuilder().setLimit(20).build(),
                        CALL);
        long listed = System.nanoTime();
        api.client()
                .call(
                        SchedulingGrpc.getExplainJobMethod(),
                        ExplainJobRequest.newBuilder()
                                .setTenant("t3")
                                .setJob("waits-3")
                                .build(),
                        CALL);
        System.out.printf(
                Locale.ROOT,
                "queue %.1f s, explain %.1f s%n",
                (listed - began) / 1e9,
                (System.nanoTime() - listed) / 1e9);
    }
}
