package io.surestate.bench.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ResizeJobRequest;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchRequest;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.FakeJobs;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.client.ResumingWatch;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Times requests one at a time, from the call until a watcher sees their effect, on three servers and simulated nodes. */
@Command(
        name = "StartLatency",
        description = "Measure the time from a submission to its allocation, and of a resize by 1,000 cores.")
public final class StartLatency implements Callable<Integer> {
    private static final int NODES = 32;
    private static final int CORES = 1_000;
    private static final int SUBMISSIONS = 1_000;
    private static final int RESIZES = 10;
    private static final long RUN_MILLIS = 3_600_000;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            cluster.startFakeNodes("fake", NODES + "x8");
            ReadyNodes.await(api, NODES);
            WatchRequest jobs = WatchRequest.newBuilder()
                    .setFromRevision(api.status().getRevision())
                    .setFilter(WatchFilter.newBuilder().setJobs(true))
                    .build();
            try (ResumingWatch watch = new ResumingWatch(api.client(), jobs, PATIENCE)) {
                threads.execute(() -> Stream.generate(watch::next)
                        .takeWhile(Optional::isPresent)
                        .forEach(batch -> events.addAll(batch.orElseThrow().events())));
                submissions(api);
                resizes(api, 8);
                resizes(api, 1);
            }
        });
        return CommandLine.ExitCode.OK;
    }

    private void submissions(Api api) throws InterruptedException {
        long[] nanos = new long[SUBMISSIONS];
        for (int turn = 0; turn < nanos.length; turn++) {
            long began = System.nanoTime();
            String uid = api.submit(FakeJobs.job("one-" + turn, 1, 1, 0, 1).build())
                    .getJob()
                    .getUid();
            await(1, uid, TaskState.TASK_STATE_ALLOCATED);
            nanos[turn] = System.nanoTime() - began;
        }
        print("submission to allocation", nanos);
    }

    private void resizes(Api api, int coresPerTask) throws InterruptedException {
        int more = CORES / coresPerTask;
        Job.Builder job = FakeJobs.job("elastic-" + coresPerTask, 1 + more, 1, 0, RUN_MILLIS);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .setMinCount(1)
                .setTargetCount(1)
                .getResourcesBuilder()
                .clearDevices()
                .setCpuMillicores(1_000L * coresPerTask);
        String uid = api.submit(job.build()).getJob().getUid();
        await(1, uid, TaskState.TASK_STATE_RUNNING);
        long[] nanos = new long[RESIZES];
        for (int turn = 0; turn < nanos.length; turn++) {
            long began = System.nanoTime();
            resize(api, uid, 1 + more);
            await(more, uid, TaskState.TASK_STATE_RUNNING);
            nanos[turn] = System.nanoTime() - began;
            resize(api, uid, 1);
            await(more, uid, TaskState.TASK_STATE_PENDING);
        }
        print("resize until " + more + " more tasks run", nanos);
    }

    private static void resize(Api api, String uid, int count) {
        api.client()
                .call(
                        JobsGrpc.getResizeJobMethod(),
                        ResizeJobRequest.newBuilder()
                                .setJob(uid)
                                .setCount(count)
                                .build(),
                        PATIENCE);
    }

    private void await(int tasks, String uid, TaskState state) throws InterruptedException {
        Set<Integer> seen = new HashSet<>();
        while (seen.size() < tasks) {
            WatchEvent event = events.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            if (event == null) {
                throw new BenchmarkFailed("only " + seen.size() + " of " + tasks + " tasks became " + state);
            }
            if (event.getTask().getJobUid().equals(uid) && event.getTask().getState() == state) {
                seen.add(event.getTask().getIndex());
            }
        }
    }

    /** The first turns, in which the JVMs are cold, count too. */
    private static void print(String name, long[] nanos) {
        Arrays.sort(nanos);
        System.out.printf(
                Locale.ROOT,
                "%s: median %.1f ms, p99 %.1f ms, longest %.1f ms, of %d%n",
                name,
                nanos[nanos.length / 2] / 1e6,
                nanos[nanos.length * 99 / 100] / 1e6,
                nanos[nanos.length - 1] / 1e6,
                nanos.length);
    }
}
