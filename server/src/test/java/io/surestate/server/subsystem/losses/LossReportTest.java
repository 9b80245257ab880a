package io.surestate.server.subsystem.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.within;

import io.surestate.api.EffectiveTime;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossShare;
import io.surestate.api.v1.LossStatement;
import io.surestate.api.v1.PowerBudget;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FenceNode;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.RequeueJob;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.log.v1.StallJob;
import io.surestate.log.v1.UncordonNode;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.resource.ResourceKinds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two nodes of eight GPUs. Amounts are device-seconds. */
class LossReportTest {
    private BatchCluster cluster = new BatchCluster().gpuNode("n0", 8, "H100").gpuNode("n1", 8, "H100");
    private final long start = cluster.inSeconds(0);
    private long stalledMillis;

    private Job submit(String tenant, String name, int tasks, Consumer<JobSpec.Builder> more) {
        return cluster.submit(tenant, name, spec -> {
            spec.getRetryBuilder().setMaxAttempts(1);
            spec.getGroupsBuilder(0)
                    .setCount(tasks)
                    .getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(8);
            more.accept(spec);
        });
    }

    private LossStatement statement(String tenant) {
        return new LossReport(cluster.view(), cluster.inSeconds(0), start, Long.MAX_VALUE, uid -> stalledMillis)
                .statement(tenant, 10);
    }

    private Map<String, Long> seconds(String tenant) {
        return statement(tenant).getCausesList().stream()
                .filter(loss -> loss.getDeviceHours() > 0)
                .collect(Collectors.toMap(
                        loss -> loss.getCause().name().replace("LOSS_CAUSE_", ""),
                        loss -> Math.round(3_600 * loss.getDeviceHours())));
    }

    private Loss of(LossCause cause) {
        return statement("").getCauses(cause.getNumber() - 1);
    }

    private void run(Envelope.Builder command) {
        assertThat(cluster.run(command).getRejected().getMessage()).isEmpty();
    }

    private void put(ConfigResource.Builder resource) {
        run(Envelope.newBuilder().setPutResources(PutResources.newBuilder().addResources(resource)));
    }

    @Test
    void aJobStartsUpAndWorks() {
        cluster.startingNoTasks();
        submit("a", "j", 1, spec -> {});
        cluster.advanceSeconds(3);
        cluster.report(cluster.tasks("j"), report -> report.setState(TaskState.TASK_STATE_RUNNING));
        cluster.advanceSeconds(10);
        cluster.succeed("j");
        cluster.advanceSeconds(2);

        assertThat(seconds("")).containsOnly(entry("START_UP", 24L), entry("WORK", 80L), entry("NO_DEMAND", 136L));
        assertThat(seconds("a")).containsOnly(entry("START_UP", 24L), entry("WORK", 80L));
        assertThat(seconds("b")).isEmpty();
        assertThat(statement("").getIncomplete()).isFalse();
    }

    @Test
    void aFailureLosesTheWorkSinceTheLastCheckpoint() {
        submit("a", "j", 2, spec -> spec.getCheckpointBuilder().setIntervalMillis(1_000));
        for (int step = 1; step <= 30; step++) {
            long saved = step;
            cluster.advanceSeconds(1);
            cluster.report(
                    cluster.tasks("j"),
                    report -> report.setState(TaskState.TASK_STATE_RUNNING).setCheckpointStep(saved));
        }
        cluster.advanceSeconds(4);
        cluster.fail("j");

        assertThat(seconds("")).containsOnly(entry("WORK", 480L), entry("LOST_WORK", 64L));
        assertThat(of(LossCause.LOSS_CAUSE_LOST_WORK).getJobsList())
                .extracting(LossShare::getName)
                .containsExactly("j");
        assertThat(of(LossCause.LOSS_CAUSE_LOST_WORK).getNodesList())
                .extracting(LossShare::getName)
                .containsExactly("n0", "n1");
    }

    @Test
    void aStallCountsFromTheLastProgressWhileItLastsAndAfterwards() {
        Job job = submit("a", "j", 2, spec -> spec.getStallBuilder().setTimeoutMillis(10_000));
        cluster.advanceSeconds(15);
        stalledMillis = 10_000;
        assertThat(seconds("")).containsOnly(entry("WORK", 80L), entry("STALL", 160L));

        stalledMillis = 0;
        run(Envelope.newBuilder()
                .setStallJob(StallJob.newBuilder()
                        .setJobUid(job.getUid())
                        .setAttempt(cluster.job("j").getStatus().getAttempt())
                        .setStalledMillis(10_000)));
        assertThat(seconds("")).containsOnly(entry("LOST_WORK", 80L), entry("STALL", 160L));
    }

    @Test
    void aCancelledJobWithoutCheckpointsKeepsItsWork() {
        submit("a", "j", 2, spec -> {});
        cluster.advanceSeconds(5);
        cluster.cancel("j");

        assertThat(seconds("")).containsOnly(entry("WORK", 80L));
        assertAgreement();
    }

    /** Checks that the work of a job on both nodes is what {@code ssctl job get} shows as productive. */
    private void assertAgreement() {
        JobStatus status = cluster.job("j").getStatus();
        assertThat(16 * EffectiveTime.of(status, cluster.inSeconds(0)).productiveMillis() / 1_000.0)
                .isCloseTo(seconds("a").getOrDefault("WORK", 0L), within(0.5));
    }

    @Test
    void waitingForALostNodeIsNeitherWorkNorLostWork() {
        submit("a", "j", 2, spec -> {});
        cluster.advanceSeconds(10);
        cluster.silence("n1");
        cluster.advanceSeconds(50);
        Map<String, Long> waiting = seconds("a");
        assertThat(waiting).containsOnlyKeys("WORK", "LOST_NODE");
        assertThat(waiting.get("LOST_NODE")).isBetween(16L * 40, 16L * 50);
        assertAgreement();

        run(Envelope.newBuilder().setFenceNode(FenceNode.newBuilder().setNode("n1")));
        cluster.advanceSeconds(5);
        assertThat(seconds("a"))
                .containsOnly(entry("LOST_WORK", waiting.get("WORK")), entry("LOST_NODE", waiting.get("LOST_NODE")));
        assertAgreement();
    }

    @Test
    void aRunThatStartsWithATaskOnALostNodeWaitsFromItsStart() {
        cluster.startingNoTasks();
        submit("a", "j", 2, spec -> {});
        Map<Boolean, List<Task>> tasks = cluster.tasks("j").stream()
                .collect(Collectors.partitioningBy(task -> task.getNode().equals("n1")));
        cluster.report(tasks.get(true), report -> report.setState(TaskState.TASK_STATE_RUNNING));
        cluster.silence("n1");
        cluster.advanceSeconds(50);
        cluster.report(tasks.get(false), report -> report.setState(TaskState.TASK_STATE_RUNNING));
        cluster.advanceSeconds(10);

        cluster.cancel("j");

        assertThat(seconds("a")).containsEntry("LOST_NODE", 16L * 10).doesNotContainKeys("WORK", "LOST_WORK");
    }

    @ParameterizedTest
    @CsvSource({"requeue, 0, 25", "cancel, 0, 25", "fail, 0, 0", "fail, 10, 20"})
    void aJobThatSavesItsStateLosesWorkOnlyInAFailure(String end, int interval, long kept) {
        Job job = submit("a", "j", 2, spec -> spec.getSavesStateBuilder().setIntervalMillis(1_000L * interval));
        cluster.advanceSeconds(25);
        switch (end) {
            case "cancel" -> cluster.cancel("j");
            case "fail" -> cluster.fail("j");
            default ->
                run(Envelope.newBuilder()
                        .setRequeueJob(RequeueJob.newBuilder().setTenant("a").setJob(job.getUid())));
        }

        assertThat(seconds("a").getOrDefault("WORK", 0L)).isEqualTo(16 * kept);
        assertThat(seconds("a").getOrDefault("LOST_WORK", 0L)).isEqualTo(16 * (25 - kept));
        assertAgreement();
    }

    @Test
    void theBackoffOfAJobThatSavesItsStateBeginsAnewAfterAnInterval() {
        submit("a", "j", 2, spec -> {
            spec.getSavesStateBuilder().setIntervalMillis(10_000);
            spec.getRetryBuilder().setMaxAttempts(9);
        });
        List<Integer> counted = new ArrayList<>();
        for (int seconds : List.of(3, 5, 20)) {
            cluster.advanceSeconds(seconds);
            cluster.fail("j");
            counted.add(cluster.job("j").getStatus().getFailuresSinceCheckpoint());
        }

        assertThat(counted).containsExactly(1, 2, 1);
        assertThat(cluster.job("j").getStatus().hasRestart()).isTrue();
    }

    @Test
    void aSpareIsNoWork() {
        submit("a", "j", 1, spec -> spec.getGroupsBuilder(0).setSpares(1));
        cluster.advanceSeconds(5);

        assertThat(seconds("a")).containsOnly(entry("WORK", 40L), entry("SPARE", 40L));
    }

    @Test
    void aGangWaitsBesideFreeDevicesWhileANodeIsCordoned(@TempDir Path backup) {
        run(Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode("n1")));
        cluster.advanceSeconds(2);
        submit("a", "held", 1, spec -> spec.setHeld(true));
        cluster.advanceSeconds(1);
        submit("a", "gang", 2, spec -> {});
        cluster.advanceSeconds(5);
        run(Envelope.newBuilder().setUncordonNode(UncordonNode.newBuilder().setNode("n1")));
        cluster.advanceSeconds(1);
        cluster.newLeader();

        Map<String, Long> expected = Map.of("DOWN", 64L, "NO_DEMAND", 24L, "FREE_WHILE_WAITING", 40L, "WORK", 16L);
        assertThat(seconds("")).isEqualTo(expected);
        assertThat(of(LossCause.LOSS_CAUSE_DOWN).getNodesList())
                .extracting(LossShare::getName)
                .containsExactly("n1");
        assertThat(of(LossCause.LOSS_CAUSE_FREE_WHILE_WAITING).getJobsList())
                .extracting(LossShare::getName)
                .containsExactly("gang");

        long end = cluster.inSeconds(0);
        LossStatement before = statement("");
        cluster.server.backUp(backup.resolve("b"));
        LoneServer restored = cluster.server.restored(backup.resolve("b"));
        restored.log().lead(1);
        restored.settle();
        cluster = new BatchCluster(restored);
        assertThat(new LossReport(cluster.view(), end, start, end, uid -> 0).statement("", 10))
                .isEqualTo(before);
    }

    @Test
    void aDeletedReservationStillExplainsItsTime() {
        put(ResourceKinds.RESERVATION.wrap(AdvanceReservation.newBuilder()
                .setName("fix")
                .addNodes("n0")
                .setStartMillis(cluster.inSeconds(2))
                .setDurationMillis(100_000)
                .build()));
        cluster.advanceSeconds(7);
        run(Envelope.newBuilder()
                .setDeleteResources(DeleteResources.newBuilder()
                        .addResources(ResourceRef.newBuilder()
                                .setKind(ResourceKinds.RESERVATION.name())
                                .setName("fix"))));
        cluster.advanceSeconds(3);

        assertThat(seconds("")).containsOnly(entry("HELD_BACK", 40L), entry("NO_DEMAND", 120L));
    }

    @Test
    void anExhaustedBudgetHoldsBackTheRest() {
        cluster.node("r", 8, spec -> {
            spec.addDomainsBuilder().setLevel("rack").setName("a");
            spec.getPowerBuilder().setBaseWatts(50);
            IntStream.range(0, 10)
                    .forEach(ordinal -> spec.addDevicesBuilder()
                            .setOrdinal(ordinal)
                            .setKind(DeviceKind.DEVICE_KIND_NPU)
                            .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY)
                            .setMinWatts(300)
                            .setMaxWatts(300));
        });
        PowerBudget.Builder budget = PowerBudget.newBuilder();
        new ManifestReader().read("test", "{name: a, domain: {rack: a}, limit: 2500}", budget);
        put(ResourceKinds.BUDGET.wrap(ResourceKinds.BUDGET.admit(budget.build())));
        submit(
                "a",
                "j",
                1,
                spec -> spec.getGroupsBuilder(0)
                        .getResourcesBuilder()
                        .getDevicesBuilder(0)
                        .setKind(DeviceKind.DEVICE_KIND_NPU));
        cluster.advanceSeconds(5);
        assertThat(cluster.running())
                .as(cluster.job("j").getStatus().getReason())
                .containsExactly("j");
        cluster.succeed("j");
        cluster.advanceSeconds(5);

        assertThat(seconds("")).containsOnly(entry("WORK", 40L), entry("HELD_BACK", 10L), entry("NO_DEMAND", 210L));
    }

    @Test
    void aLostNodeIsDownAndANewOneCountsFromItsRegistration() {
        cluster.silence("n1");
        cluster.advanceSeconds(40);
        cluster.gpuNode("n2", 4, "H100");
        cluster.advanceSeconds(10);

        assertThat(Math.round(3_600 * statement("").getCapacityDeviceHours())).isEqualTo(16 * 50 + 4 * 10);
        assertThat(seconds("").get("DOWN")).isBetween(8L * 40, 8L * 50);
    }

    @Test
    void changesOfCapacityAgeLikeOtherHistoryAndStayInTheSums() {
        run(Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode("n1")));
        run(Envelope.newBuilder()
                .setSetHistoryLimits(SetHistoryLimits.newBuilder()
                        .setLimits(HistoryLimits.newBuilder().setAgeMillis(3_600_000))));
        assertThat(cluster.server.state().meta().getHistoryBytes()).isPositive();
        cluster.advanceSeconds(3_800);

        assertThat(cluster.server.state().meta().getHistoryBytes()).isZero();
        assertThat(seconds("")).containsOnly(entry("DOWN", 8L * 3_800), entry("NO_DEMAND", 8L * 3_800));
        assertThat(statement("").getIncomplete()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"11, 0", "12, 80"})
    void aNodeThatAFastClockHasRegisteredCountsOnceTheClockIsSetBack(int level, long deviceSeconds) {
        cluster = new BatchCluster(level).gpuNode("n", 8, "H100");
        cluster.server.jumpWall(-600_000);
        cluster.advanceSeconds(100);
        long now = cluster.inSeconds(0);

        LossStatement last = new LossReport(cluster.view(), now, now - 10_000, now, uid -> 0).statement("", 10);

        assertThat(Math.round(3_600 * last.getCapacityDeviceHours())).isEqualTo(deviceSeconds);
    }
}
