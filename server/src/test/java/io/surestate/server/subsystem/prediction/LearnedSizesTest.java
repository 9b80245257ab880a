package io.surestate.server.subsystem.prediction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.TaskSizes;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.AutoSizes;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SizeReport;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskSize;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.SubmitJob;
import io.surestate.scheduler.sizing.SizeModel;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.job.JobAdmission;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** From measured use through the model and admission to retries, on a server with the real scheduler. */
class LearnedSizesTest {
    private static final long MI = 1L << 20;
    private static final long GI = 1L << 30;

    private final BatchCluster cluster = new BatchCluster().node("n1", 16, node -> {
        node.setMemoryBytes(64 * GI).getNumaBuilder(0).setMemoryBytes(64 * GI);
        node.addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setMemoryBytes(80 * GI)
                .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
    });
    private final HistoryFeed feed = new HistoryFeed(
            cluster.server.core().controllerContext(), cluster.server.core().finishedJobs(), Runnable::run);
    private final JobSizing sizing = new JobSizing(feed.add(SizeModel::new));
    private int submitted;

    @BeforeEach
    void lead() {
        feed.begin(1);
    }

    @AfterEach
    void nothingLeaks() {
        cluster.assertConsistent();
    }

    /** Eight cores and 32Gi, as changed by {@code more}. */
    private Job admit(Consumer<JobSpec.Builder> more) {
        Job.Builder job = LoneServer.job("j" + submitted++, 1, 8_000).toBuilder();
        resources(job.getSpecBuilder()).setMemoryBytes(32 * GI);
        more.accept(job.getSpecBuilder());
        return sizing.admit(cluster.server.state(), JobAdmission.admit(job.build(), "default", "anonymous"));
    }

    private String submit(Consumer<JobSpec.Builder> more) {
        return cluster.run(Envelope.newBuilder()
                        .setSubmitJob(SubmitJob.newBuilder().setJob(admit(more))))
                .getJob()
                .getName();
    }

    private static Resources.Builder resources(JobSpec.Builder spec) {
        return spec.getGroupsBuilder(0).getResourcesBuilder();
    }

    private static Consumer<JobSpec.Builder> auto(AutoSize... amounts) {
        return spec -> resources(spec).addAllAuto(List.of(amounts));
    }

    private static void memoryAuto(JobSpec.Builder spec) {
        resources(spec).clearMemoryBytes().addAuto(AutoSize.AUTO_SIZE_MEMORY);
    }

    private static void gpu(JobSpec.Builder spec) {
        resources(spec).addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setCount(1);
    }

    /** With 896Mi, 1.5 cores, a tenth of a device and a quarter of its memory. */
    private void succeed(String job) {
        cluster.report(
                cluster.tasks(job),
                report -> report.setState(TaskState.TASK_STATE_SUCCEEDED)
                        .setUsage(TaskUsage.newBuilder()
                                .setMeasuredMillis(60_000)
                                .setCpuMillis(90_000)
                                .setMemoryPeakBytes(896 * MI)
                                .setDeviceMeasuredMillis(60_000)
                                .setDeviceUseMilli(100)
                                .setDeviceMemoryPeakBytes(20 * GI)));
        feed.poll();
    }

    private void learn() {
        IntStream.range(0, 3).forEach(i -> succeed(submit(LearnedSizesTest::gpu)));
    }

    private void kill(String job) {
        cluster.report(
                cluster.tasks(job).subList(0, 1),
                report -> report.setState(TaskState.TASK_STATE_FAILED)
                        .setSignal(9)
                        .setReason("out of memory"));
        feed.poll();
    }

    private Claim claim(String job) {
        Task task = cluster.tasks(job).get(0);
        return cluster.server
                .state()
                .allocation(task.getNode(), task.getAllocationId())
                .orElseThrow()
                .getClaim();
    }

    /** Kills every attempt, and returns their memory. */
    private List<Long> memoryOfAttempts(String job) {
        List<Long> mebibytes = new ArrayList<>();
        while (cluster.phase(job).equals("RUNNING")) {
            mebibytes.add(claim(job).getMemoryBytes() / MI);
            kill(job);
        }
        assertThat(cluster.phase(job)).isEqualTo("FAILED");
        return mebibytes;
    }

    private static TaskSize granted(Job job) {
        return TaskSizes.of(job.getSpec().getGroups(0).getResources());
    }

    private void optIn(String tenant, String parent, AutoSize... amounts) {
        Outcome outcome = cluster.run(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder()
                                .setName(tenant)
                                .setParent(parent)
                                .setAutoSize(AutoSizes.newBuilder().addAllAmounts(List.of(amounts))))));
        assertThat(outcome.getRejected().getMessage()).isEmpty();
    }

    @Test
    void advisesButChangesNothingUnlessAsked() {
        learn();
        Job job = admit(LearnedSizesTest::gpu);
        assertThat(job.getSpec().getGroups(0).hasSizing()).isFalse();
        SizeReport report =
                sizing.report(cluster.server.state(), job, List.of()).get(0);
        assertThat(report.getGranted()).isEqualTo(report.getRequested());
        assertThat(report.getSamples()).isEqualTo(3);
        assertThat(report.getRecommended())
                .isEqualTo(TaskSize.newBuilder()
                        .setMemoryBytes(1_184 * MI)
                        .setCpuMillicores(2_000)
                        .setShareMilli(300)
                        .build());
    }

    @Test
    void withoutHistoryTheRequestStands() {
        assertThat(memoryOfAttempts(submit(auto(AutoSize.AUTO_SIZE_MEMORY)))).containsExactly(32_768L);
    }

    @Test
    void aTaskThatOutgrowsItsMemoryIsRetriedLargerOutsideItsBudgetUpToItsRequest() {
        learn();
        String job = submit(auto(AutoSize.AUTO_SIZE_MEMORY));
        assertThat(memoryOfAttempts(job)).containsExactly(1_040L, 1_248L, 2_496L, 32_768L);
        assertThat(cluster.job(job).getStatus().getSizingRetries()).isEqualTo(3);
        assertThat(cluster.job(job).getStatus().getFailures()).isOne();
    }

    @Test
    void memoryAutoGrowsToWhatTheNodesCanGiveAllTasks() {
        assertThat(memoryOfAttempts(submit(LearnedSizesTest::memoryAuto)))
                .containsExactly(1_024L, 4_096L, 16_384L, 65_536L);
        assertThat(memoryOfAttempts(submit(spec -> {
                    memoryAuto(spec);
                    spec.getGroupsBuilder(0).setCount(2).addCommand("another-kind");
                })))
                .containsExactly(1_024L, 4_096L, 16_384L, 32_768L);
    }

    @Test
    void theNextJobStartsAboveWhatWasOutgrown() {
        String job = submit(LearnedSizesTest::memoryAuto);
        kill(job);
        kill(job);
        succeed(job);
        assertThat(granted(admit(LearnedSizesTest::memoryAuto)).getMemoryBytes())
                .isBetween(4 * GI + 1, 6 * GI);
    }

    @Test
    void anyOtherFailureRestoresTheRequestOnce() {
        learn();
        String job = submit(auto(AutoSize.AUTO_SIZE_MEMORY, AutoSize.AUTO_SIZE_CPU, AutoSize.AUTO_SIZE_SHARE)
                .andThen(LearnedSizesTest::gpu));
        Claim learned = claim(job);
        assertThat(learned.getCoresList())
                .as("whole cores")
                .extracting(CoreShare::getMilli)
                .containsExactly(1_000, 1_000);
        assertThat(learned.getDevices(0).getMilli()).isEqualTo(300);
        cluster.fail(job);
        assertThat(claim(job).getCoresCount()).isEqualTo(8);
        assertThat(claim(job).getDevices(0).getMilli()).isEqualTo(1_000);
        assertThat(claim(job).getMemoryBytes()).isEqualTo(32 * GI);
        cluster.fail(job);
        assertThat(cluster.phase(job)).isEqualTo("FAILED");
    }

    @Test
    void anExitCodeThatEndsTheJobStillDoes() {
        learn();
        String job = submit(auto(AutoSize.AUTO_SIZE_MEMORY)
                .andThen(spec -> spec.getRetryBuilder().getExitCodesBuilder().addFailJob(1)));
        cluster.fail(job);
        assertThat(cluster.phase(job)).isEqualTo("FAILED");
    }

    @Test
    void aJobThatFewerCoresMadeTooSlowRunsAgainWithItsRequest() {
        learn();
        String job = submit(auto(AutoSize.AUTO_SIZE_CPU).andThen(spec -> spec.setTimeLimitMillis(5_000)));
        cluster.advanceSeconds(6);
        assertThat(claim(job).getCoresCount()).isEqualTo(8);
        cluster.advanceSeconds(6);
        assertThat(cluster.job(job).getStatus().getEndCause()).isEqualTo(EndCause.END_CAUSE_TIME_LIMIT);
    }

    @Test
    void aTenantInheritsTheOptInAndAJobCanOptOut() {
        learn();
        optIn("lab", "", AutoSize.AUTO_SIZE_MEMORY);
        optIn("default", "lab");
        assertThat(granted(admit(spec -> {})).getMemoryBytes()).isEqualTo(1_040 * MI);
        assertThat(granted(admit(spec -> {})).getCpuMillicores()).isEqualTo(8_000);
        assertThat(granted(admit(auto(AutoSize.AUTO_SIZE_NONE))).getMemoryBytes())
                .isEqualTo(32 * GI);
        assertThat(granted(admit(spec -> spec.setDeadlineMillis(1L << 42))).getMemoryBytes())
                .isEqualTo(32 * GI);
        assertThat(granted(admit(spec -> resources(spec).clearMemoryBytes())).getMemoryBytes())
                .isZero();
    }

    @Test
    void aCopyOfASizedJobAsksForWhatTheOriginalDid() {
        learn();
        Job sized = admit(auto(AutoSize.AUTO_SIZE_MEMORY));
        assertThat(granted(JobAdmission.admit(sized, "default", "anonymous")).getMemoryBytes())
                .isEqualTo(32 * GI);
        Job.Builder edited = sized.toBuilder();
        resources(edited.getSpecBuilder()).setMemoryBytes(2 * GI);
        assertThat(granted(JobAdmission.admit(edited.build(), "default", "anonymous"))
                        .getMemoryBytes())
                .isEqualTo(2 * GI);
    }

    @Test
    void refusesWhatCannotBeRetriedOrContradictsItself() {
        assertThatThrownBy(() -> admit(auto(AutoSize.AUTO_SIZE_MEMORY)
                        .andThen(spec -> spec.getGroupsBuilder(0).setSpares(1))))
                .hasMessageContaining("auto beside minCount or spares");
        assertThatThrownBy(() -> admit(auto(AutoSize.AUTO_SIZE_MEMORY, AutoSize.AUTO_SIZE_NONE)))
                .hasMessageContaining("NONE beside an amount");
    }

    @Test
    void aNewLeaderSizesAsTheOldOneDid() {
        learn();
        TaskSize before = granted(admit(auto(AutoSize.AUTO_SIZE_MEMORY, AutoSize.AUTO_SIZE_CPU)));
        feed.end();
        feed.begin(1);
        assertThat(granted(admit(auto(AutoSize.AUTO_SIZE_MEMORY))).getMemoryBytes())
                .isEqualTo(32 * GI);
        succeed(submit(spec -> {}));
        cluster.advanceSeconds(4);
        feed.poll();
        cluster.server.settle();
        assertThat(feed.isTrained()).isTrue();
        Job after = admit(auto(AutoSize.AUTO_SIZE_MEMORY, AutoSize.AUTO_SIZE_CPU));
        assertThat(granted(after)).isEqualTo(before);
        assertThat(sizing.report(cluster.server.state(), after, List.of())
                        .get(0)
                        .getSamples())
                .as("each job counts once")
                .isEqualTo(4);
    }

    @Test
    void belowLevelEightNothingIsRetried() {
        learn();
        Job sized = admit(
                auto(AutoSize.AUTO_SIZE_CPU).andThen(spec -> resources(spec).setMemoryBytes(MI)));
        BatchCluster old = new BatchCluster(7).node("n1", 16);
        old.run(Envelope.newBuilder().setSubmitJob(SubmitJob.newBuilder().setJob(sized)));
        old.fail(sized.getName());
        assertThat(old.phase(sized.getName())).isEqualTo("FAILED");
    }

    @Test
    void aJobThatStatesNoCpuKeepsItsLearnedCoresAfterAFailure() {
        learn();
        String job = submit(spec -> {
            gpu(spec);
            resources(spec).clearCpuMillicores().addAuto(AutoSize.AUTO_SIZE_CPU).addAuto(AutoSize.AUTO_SIZE_MEMORY);
        });
        int cores = claim(job).getCoresCount();

        cluster.report(
                cluster.tasks(job),
                report -> report.setState(TaskState.TASK_STATE_FAILED).setExitCode(1));

        assertThat(claim(job).getMemoryBytes()).isEqualTo(32 * GI);
        assertThat(claim(job).getCoresCount()).isPositive().isEqualTo(cores);
    }
}
