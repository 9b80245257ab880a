package io.surestate.bench.replay;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SetQueueSettingsRequest;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.Callers;
import io.surestate.bench.harness.FakeJobs;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.BatchReplay;
import io.surestate.sim.batch.EventOrder;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.QueueOutcome;
import io.surestate.sim.batch.ReplaySetting;
import io.surestate.sim.batch.SwfLogs;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Replays part of a job log against three servers and in the simulator. One second of the log is one millisecond, and
 * one processor is a simulated node with one device. A log's run time is the time for which a job holds its processors,
 * so tasks run that long less the {@link JobOverhead}, which would otherwise count a thousand times.
 */
@Command(
        name = "LiveReplay",
        description = "Replay a job log at 1,000 times its speed and compare the waits with the simulator's.")
public final class LiveReplay implements Callable<Integer> {
    private static final Duration CALL = Duration.ofSeconds(60);
    /** The shortest time limit that a server takes. Both replays use it. */
    private static final long LIMIT_MIN = 1_000;

    private static final int WARM_UP_JOBS = 3_000;
    private static final String WARM_UP_TENANT = "warm";
    private static final int JITTER_SEEDS = 8;

    @Parameters(index = "0", paramLabel = "SWF", description = "A log in Standard Workload Format.")
    private Path file = Path.of("");

    @Parameters(
            index = "1",
            paramLabel = "FIRST",
            converter = IntegerArgument.NotNegative.class,
            description = "Jobs to skip.")
    private int first;

    @Parameters(
            index = "2",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Jobs to replay.")
    private int jobs;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Workload workload = read();
        JobLog log = part(workload.log());
        // The default of 100 ms would add minutes of log time to each job.
        BenchCluster.useShippedFlags("-Dsurestate.agentPollMillis=5");
        BenchCluster.run(ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            cluster.startFakeNodes("fake", workload.processors() + "x1");
            ReadyNodes.await(api, workload.processors());
            Callers.run(
                    threads,
                    4,
                    WARM_UP_JOBS,
                    number -> api.submit(FakeJobs.job("warm-" + number, 1 + number % 4, 1, LIMIT_MIN * 60, 0)
                            .setTenant(WARM_UP_TENANT)
                            .build()));
            StallTimeout.ORDINARY.awaitNone(
                    () -> WARM_UP_JOBS - api.status().getJobsFinished(),
                    Duration.ofMillis(200),
                    () -> "the warm-up does not end");
            JobOverhead overhead = JobOverhead.measure(api, workload.processors(), WARM_UP_TENANT);
            System.out.printf(
                    Locale.ROOT,
                    "subtracted from run times: %d ms, and %.2f ms for each further task%n",
                    overhead.oneTaskMillis(),
                    overhead.furtherTaskMillis());
            QueueSettings scaled = QueueSettings.newBuilder()
                    .setStarvationLimitMillis(QueueOrder.AREA_LEARNED.guardSeconds())
                    .build();
            api.client()
                    .call(
                            SchedulingGrpc.getSetQueueSettingsMethod(),
                            SetQueueSettingsRequest.newBuilder()
                                    .setSettings(scaled)
                                    .build(),
                            CALL);
            submit(log, overhead, api);
            new StallTimeout(Duration.ofMinutes(10))
                    .awaitNone(() -> api.status().getJobsPending(), Duration.ofSeconds(1), () -> "jobs do not start");
            report(log, workload.processors(), api);
        });
        return CommandLine.ExitCode.OK;
    }

    private Workload read() {
        try {
            return SwfLogs.whole(file, OptionalInt.empty(), TraceBounds.ordinary());
        } catch (IOException | TraceException unreadable) {
            throw new BenchmarkFailed("SWF: " + unreadable.getMessage(), unreadable);
        }
    }

    private JobLog part(JobLog all) {
        if ((long) first + jobs > all.size()) {
            throw new BenchmarkFailed(
                    "JOBS: " + jobs + " after " + first + " (expected: at most " + all.size() + " together)");
        }
        JobLog.Builder part = new JobLog.Builder();
        for (int job = first; job < first + jobs; job++) {
            part.add(
                    all.submit(job) - all.submit(first),
                    all.run(job),
                    Math.max(LIMIT_MIN, all.requested(job)),
                    all.processors(job),
                    all.user(job));
        }
        return part.build();
    }

    private static void submit(JobLog log, JobOverhead overhead, Api api) throws InterruptedException {
        long began = System.nanoTime();
        for (int number = 0; number < log.size(); number++) {
            int tasks = log.processors(number);
            long run = Math.max(0, log.run(number) - overhead.millis(tasks));
            Job.Builder job = FakeJobs.job("job-" + number, tasks, 1, log.requested(number), run);
            job.getSpecBuilder().getGroupsBuilder(0).setUser(user(log, number));
            TimeUnit.NANOSECONDS.sleep(began + TimeUnit.MILLISECONDS.toNanos(log.submit(number)) - System.nanoTime());
            api.submit(job.build());
        }
    }

    /** The simulator learns nothing per user from jobs without one. Servers would take them all for one user's. */
    private static String user(JobLog log, int job) {
        return log.user(job) == QueuedJob.USER_UNKNOWN ? "unknown-" + job : "u" + log.user(job);
    }

    private static void report(JobLog log, int processors, Api api) {
        double wait = 0;
        double run = 0;
        double slowdown = 0;
        long longest = 0;
        double overhead = 0;
        JobLog.Builder observed = new JobLog.Builder();
        for (int number = 0; number < log.size(); number++) {
            Job job = api.job("job-" + number).getJob();
            long waited = job.getStatus().getAllocatedMillis() - job.getCreatedMillis();
            wait += (double) waited / log.size();
            run += (double) log.run(number) / log.size();
            slowdown += Math.max(1, (double) (waited + log.run(number)) / (double) Math.max(10, log.run(number)))
                    / log.size();
            longest = Math.max(longest, waited);
            long finished = job.getStatus().getFinishedMillis();
            long held = finished == 0
                    ? log.run(number)
                    : Math.max(1, finished - job.getStatus().getAllocatedMillis());
            overhead += (double) (held - log.run(number)) / log.size();
            observed.add(
                    log.submit(number),
                    held,
                    Math.max(held, log.requested(number)),
                    log.processors(number),
                    log.user(number));
        }
        QueueOutcome simulated = simulate(log, processors);
        List<QueueOutcome> jittered = LongStream.rangeClosed(1, JITTER_SEEDS)
                .mapToObj(seed -> simulate(log.perturbed(seed, 59), processors))
                .toList();
        double meanRun = run;
        row("mean wait, s", wait, simulated, jittered, QueueOutcome::waitSeconds);
        row("mean response time, s", wait + run, simulated, jittered, outcome -> outcome.waitSeconds() + meanRun);
        row("longest wait, s", (double) longest, simulated, jittered, QueueOutcome::maxWaitSeconds);
        row("bounded slowdown", slowdown, simulated, jittered, QueueOutcome::boundedSlowdown);
        System.out.printf(
                Locale.ROOT,
                "jobs held their nodes %.0f ms longer than in the log; simulated with those times, the mean wait is %.1f s%n",
                overhead,
                simulate(observed.build(), processors).waitSeconds());
    }

    private static QueueOutcome simulate(JobLog log, int processors) {
        ReplaySetting setting =
                new ReplaySetting(QueueOrder.AREA_LEARNED, Backfill.EASY, EventOrder.TOGETHER, processors);
        return new BatchReplay(setting, log, Progress.unseen()).play().outcome();
    }

    private static void row(
            String name,
            double live,
            QueueOutcome simulated,
            List<QueueOutcome> jittered,
            ToDoubleFunction<QueueOutcome> figure) {
        double expected = figure.applyAsDouble(simulated);
        DoubleSummaryStatistics spread = jittered.stream().mapToDouble(figure).summaryStatistics();
        System.out.printf(
                Locale.ROOT,
                "%-22s live %9.1f  simulated %9.1f  %+5.1f %%  (simulated with jitter: %.1f to %.1f)%n",
                name,
                live,
                expected,
                100 * (live / expected - 1),
                spread.getMin(),
                spread.getMax());
    }
}
