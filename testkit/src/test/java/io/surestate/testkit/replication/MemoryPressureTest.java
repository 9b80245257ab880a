package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Load that is small as a request and large in memory, against a server and an agent with heaps of 256 MiB. */
@Tag("replication")
class MemoryPressureTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final int CALLERS = 32;
    private static final int LARGE_ENV = 240_000;

    @TempDir
    private Path directory;

    private ProcessCluster cluster;
    private Api api;

    @BeforeEach
    void start(TestInfo test) throws IOException {
        ClusterLayout layout = ClusterLayout.of(directory, 1).withLongLease();
        if (test.getDisplayName().contains("ShortVariables")) {
            // Sealed variables are one object, so only a cluster without a key has many.
            Files.delete(layout.secretKeyFile());
        }
        cluster = ProcessCluster.start(layout);
        api = new Api(layout.endpoints(), layout.admin(), SOON);
    }

    @AfterEach
    void stop() {
        api.close();
        cluster.close();
        assertThat(cluster.logs()
                        .lines()
                        .filter(line -> line.matches(".*OutOf(Direct)?Memory.*"))
                        .limit(3))
                .isEmpty();
    }

    @Test
    void aNodeWithThousandsOfLargeTasksStartsOtherJobsToo() {
        cluster.startFakeNodes("fake", "1x8");
        await().atMost(SOON).until(() -> api.readyNodes() == 1);

        api.submit(job("wide", 1, 3_500, LARGE_ENV));
        api.submit(job("small", 1, 1, 1));

        await().atMost(SOON).until(() -> started("small") == 1 && started("wide") > 30);
        api.cancel("wide");
        await().atMost(SOON).until(() -> phase("wide") == JobPhase.JOB_PHASE_CANCELLED);
    }

    @Test
    void aFullQueueOfLargeJobsIsPlacedAtOnceCancelledAndListed() throws Exception {
        List<String> accepted = submitUntilRefused(name -> withDevices(job(name, 4, 1, LARGE_ENV)));
        assertThat(accepted).hasSizeGreaterThan(100);

        cluster.startFakeNodes("fake", "100x8");
        for (String name : accepted) {
            await().pollDelay(Duration.ZERO).atMost(SOON).until(() -> started(name) == 4);
        }
        restart();
        cancelAll(accepted);
        cancelAll(submitUntilRefused(name -> job(name, 4, 1, LARGE_ENV)));

        ListJobsRequest all =
                ListJobsRequest.newBuilder().setIncludeFinished(true).build();
        assertThat(api.client().call(JobsGrpc.getListJobsMethod(), all, SOON).getJobsCount())
                .isPositive();
    }

    @Test
    void jobsOfManyTasksAreRefusedAndTheAcceptedOnesRun() throws Exception {
        List<String> accepted = submitUntilRefused(name -> withTinyTasks(job(name, 1, 10_000, 1)));
        assertThat(accepted).hasSizeGreaterThan(3);

        cluster.startFakeNodes("fake", "20x8");
        await().atMost(SOON).until(() -> api.status().getAllocations() == 10_000 * accepted.size());
        restart();
        cancelAll(accepted);
    }

    @Test
    void outcomesThatNobodyAcknowledgesLeaveTheHeapToNewJobs() throws Exception {
        List<String> accepted = submitUntilRefused(name -> job(name, 1, 1, 60_000));
        cancelAll(accepted);
        restart();

        assertThat(api.status().getJobsFinished()).isEqualTo(accepted.size());
        assertThat(submitUntilRefused(name -> job(name, 1, 1, 60_000))).hasSizeGreaterThan(accepted.size() * 9 / 10);
    }

    @Test
    void watchersThatDoNotReadAreRefusedAndLeaveNothingBehind() {
        for (int number = 0; number < 8; number++) {
            api.submit(job("j" + number, 8, 1, LARGE_ENV));
        }
        Queue<Status.Code> ends = new ConcurrentLinkedQueue<>();

        try (Api stalled = Api.of(cluster.layout())) {
            for (int watcher = 0; watcher < 200; watcher++) {
                ClientCall<WatchRequest, WatchResponse> call = stalled.client()
                        .channel(cluster.layout().endpoint(0))
                        .newCall(WatchGrpc.getWatchChangesMethod(), CallOptions.DEFAULT);
                call.start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                ends.add(status.getCode());
                            }
                        },
                        new Metadata());
                call.sendMessage(WatchRequest.newBuilder().setInitialList(true).build());
                call.halfClose();
            }
            await().atMost(SOON).until(() -> ends.size() > 100);
            assertThat(ends).containsOnly(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(api.submit(job("small", 1, 1, 1)).getRevision()).isPositive();
        }

        assertThat(api.job("j0").getTasksCount()).isEqualTo(8);
    }

    @Test
    void jobsOfManyShortVariablesCountAsTheObjectsTheyBecome() throws Exception {
        assertThat(submitUntilRefused(name -> withShortVariables(name, 80))).isEmpty();
        List<String> accepted = submitUntilRefused(name -> withShortVariables(name, 20));
        assertThat(accepted).hasSizeGreaterThan(20);
        assertThatThrownBy(() -> api.submit(withShortVariables("huge", 1_000)))
                .hasMessageContaining("TOO_LARGE: request: ");

        cancelAll(accepted);
        assertThat(submitUntilRefused(name -> withShortVariables(name, 20))).hasSizeGreaterThan(20);
        restart();
    }

    @Test
    void compressedRequestsCountAsTheyAreDecompressed() {
        api.status();
        var jobs = JobsGrpc.newBlockingStub(
                        api.client().channel(cluster.layout().endpoint(0)))
                .withCompression("gzip");
        Function<Job, Long> submit = job -> jobs.submitJob(SubmitJobRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setRequestId(job.getName()))
                        .setJob(job)
                        .build())
                .getRevision();

        assertThat(submit.apply(withShortVariables("fits", 20))).isPositive();
        assertThatThrownBy(() -> submit.apply(withShortVariables("huge", 1_000)))
                .hasMessageContaining("Mi in memory");
        assertThatThrownBy(() -> submit.apply(Api.shellJob("long", 1, "x".repeat(20_000_000))))
                .hasMessageContaining("too large when decompressed");
        assertThat(submit.apply(job("small", 1, 1, 1))).isPositive();
    }

    @Test
    void aBurstOfLargeRequestsIsRefusedWhileItArrives() {
        Job large = job("large", 8, 1, LARGE_ENV);
        SubmitJobRequest request = SubmitJobRequest.newBuilder()
                .setJob(large)
                .setHeader(RequestHeader.newBuilder().setRequestId("burst").setValidateOnly(true))
                .build();
        api.status();
        var jobs = JobsGrpc.newFutureStub(api.client().channel(cluster.layout().endpoint(0)));

        var calls = Stream.generate(() -> jobs.submitJob(request)).limit(200).toList();

        assertThat(calls)
                .extracting(call -> catchThrowable(call::get))
                .filteredOn(Objects::nonNull)
                .isNotEmpty()
                .allSatisfy(refused -> assertThat(refused).hasMessageContaining("Mi of requests being "));
        assertThat(api.submit(large).getRevision()).isPositive();
    }

    private static Job withShortVariables(String name, int groups) {
        List<EnvVar> variables = IntStream.range(0, 1_000)
                .mapToObj(number ->
                        EnvVar.newBuilder().setName("V" + number).setValue("x").build())
                .toList();
        Job.Builder job = job(name, groups, 1, 1).toBuilder();
        job.getSpecBuilder().getGroupsBuilderList().forEach(group -> group.addAllEnv(variables));
        return job.build();
    }

    private void restart() {
        cluster.killServer(0);
        cluster.restartServer(0);
        api.client().call(NodesGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance(), SOON);
    }

    private void cancelAll(List<String> jobs) throws Exception {
        Queue<String> left = new ConcurrentLinkedQueue<>(jobs);
        onAllCallers(
                () -> Stream.generate(left::poll).takeWhile(Objects::nonNull).forEach(api::cancel));
        await().atMost(SOON).until(() -> api.status().getJobsActive() == 0);
    }

    private List<String> submitUntilRefused(Function<String, Job> jobs) throws Exception {
        List<String> accepted = new CopyOnWriteArrayList<>();
        onAllCallers(() -> assertThatThrownBy(() -> {
                    while (accepted.size() < 5_000) {
                        accepted.add(api.submit(jobs.apply("j" + UUID.randomUUID()))
                                .getJob()
                                .getName());
                    }
                })
                .hasMessageContaining("SURESTATED_HEAP"));
        return accepted;
    }

    private static void onAllCallers(Runnable work) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try {
            for (Future<Object> caller : threads.invokeAll(Collections.nCopies(CALLERS, Executors.callable(work)))) {
                caller.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private JobPhase phase(String job) {
        return api.job(job).getJob().getStatus().getPhase();
    }

    private long started(String job) {
        return api.job(job).getTasksList().stream()
                .filter(task -> task.getStartedMillis() > 0)
                .count();
    }

    /** Its tasks ask for no resources and run until they are stopped. */
    private static Job job(String name, int groups, int tasks, int envBytes) {
        JobSpec.Builder spec = JobSpec.newBuilder();
        for (int group = 0; group < groups; group++) {
            spec.addGroups(TaskGroup.newBuilder()
                    .setName("g" + group)
                    .setCount(tasks)
                    .addCommand("true")
                    .addEnv(EnvVar.newBuilder().setName("FAKE_RUN_MILLIS").setValue("3600000"))
                    .addEnv(EnvVar.newBuilder().setName("DATA").setValue("x".repeat(envBytes))));
        }
        return Job.newBuilder().setName(name).setSpec(spec).build();
    }

    /** With the default of a tenth of a core, a node of 64 cores would hold only 640 tasks. */
    private static Job withTinyTasks(Job job) {
        Job.Builder changed = job.toBuilder();
        changed.getSpecBuilder()
                .getGroupsBuilderList()
                .forEach(
                        group -> group.getResourcesBuilder().setCpuMillicores(1).setMemoryBytes(1 << 20));
        return changed.build();
    }

    private static Job withDevices(Job job) {
        Job.Builder changed = job.toBuilder();
        changed.getSpecBuilder()
                .getGroupsBuilderList()
                .forEach(group -> group.getResourcesBuilder()
                        .addDevices(DeviceRequest.newBuilder()
                                .setKind(DeviceKind.DEVICE_KIND_GPU)
                                .setCount(1)));
        return changed.build();
    }
}
