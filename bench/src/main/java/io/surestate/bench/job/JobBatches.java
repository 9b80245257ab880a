package io.surestate.bench.job;

import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.WatchFilter;
import io.surestate.bench.harness.Callers;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.client.ClusterClient;
import io.surestate.client.ClusterView;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutorService;

/** Submits batches of jobs that end at once on simulated nodes. A watch records when each is allocated and finishes. */
public final class JobBatches implements AutoCloseable {
    private static final Duration CALL = Duration.ofSeconds(60);

    /** Jobs per second, from the first submit to the last job that reached each stage. */
    public record Rates(
            int jobs,
            int tasks,
            int callers,
            double acceptedPerSecond,
            double allocatedPerSecond,
            double finishedPerSecond) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%d jobs of %d tasks, %d callers: accepted %.0f jobs/s; submit to allocated %.0f jobs/s, %.0f placements/s;"
                            + " submit to finished %.0f jobs/s, %.0f tasks/s",
                    jobs,
                    tasks,
                    callers,
                    acceptedPerSecond,
                    allocatedPerSecond,
                    tasks * allocatedPerSecond,
                    finishedPerSecond,
                    tasks * finishedPerSecond);
        }
    }

    private final ClusterClient client;
    private final ExecutorService threads;
    private final ClusterView view;

    public JobBatches(ClusterClient client, ExecutorService threads) {
        this.client = client;
        this.threads = threads;
        this.view =
                ClusterView.open(client, WatchFilter.newBuilder().setJobs(true).build(), threads);
    }

    /** Each caller submits its jobs one after another. Returns when all have finished. */
    public Rates run(String prefix, int jobs, int tasks, int callers) throws InterruptedException {
        JobProgress progress =
                new JobProgress(prefix, jobs, name -> JobPhases.now(client, name), StallTimeout.ORDINARY);
        view.addListener(progress);
        long began = System.nanoTime();
        Callers.run(
                threads,
                callers,
                jobs,
                number -> client.call(
                        JobsGrpc.getSubmitJobMethod(),
                        SubmitJobRequest.newBuilder()
                                .setJob(job(progress.name(number), tasks))
                                .build(),
                        CALL));
        double accepted = rate(jobs, began);
        progress.awaitAllocated();
        double allocated = rate(jobs, began);
        progress.awaitFinished();
        view.removeListener(progress);
        return new Rates(jobs, tasks, callers, accepted, allocated, rate(jobs, began));
    }

    private static double rate(int jobs, long beganNanos) {
        return jobs / ((System.nanoTime() - beganNanos) / 1e9);
    }

    private static Job job(String name, int tasks) {
        return Job.newBuilder()
                .setName(name)
                .setSpec(JobSpec.newBuilder()
                        .addGroups(TaskGroup.newBuilder()
                                .setName("g")
                                .setCount(tasks)
                                .setResources(Resources.newBuilder()
                                        .setCpuMillicores(100)
                                        .setMemoryBytes(1 << 20))
                                .addCommand("true")
                                .addEnv(EnvVar.newBuilder()
                                        .setName("FAKE_RUN_MILLIS")
                                        .setValue("0"))))
                .build();
    }

    @Override
    public void close() {
        view.close();
    }
}
