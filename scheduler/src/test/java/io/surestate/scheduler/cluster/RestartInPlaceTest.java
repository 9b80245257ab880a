package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.WaitCode;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.log.v1.ReconcileJobs;
import io.surestate.log.v1.ReportTasks;
import io.surestate.log.v1.StallJob;
import io.surestate.scheduler.cluster.reason.NominationReason;
import io.surestate.scheduler.estimate.Explainer;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.cluster.Restore;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The built-in scheduler on the real state machine. Each task takes a whole node. */
class RestartInPlaceTest {
    private static final String CRASH = "exit code 1";
    private static final String NO_LAUNCH = "cannot be started: working directory /shared: No such file or directory";
    private static final long WAIT = JobLimits.REPLACEMENT_WAIT_MILLIS_MAX;

    private TestCluster cluster = new TestCluster();

    private static Job.Builder train(int tasks) {
        Job.Builder job = job("t", "train", tasks, 4, 0);
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(20);
        job.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(MINUTE);
        job.getSpecBuilder().getStallBuilder().setTimeoutMillis(MINUTE);
        return job;
    }

    private List<String> start(int nodes, Job.Builder job) {
        cluster.nodes(nodes, "h", 4).run(job);
        return cluster.nodesOf("train");
    }

    private void queueUrgentJob() {
        Job.Builder urgent = job("other", "urgent", 1, 4, 0);
        urgent.getSpecBuilder().setPriority(10);
        cluster.submit(urgent);
    }

    private Job job() {
        return cluster.live("train");
    }

    private static Job.Builder job(String tenant, String name, int tasks, int gpus, long limit) {
        return TestCluster.job(tenant, name, tasks, gpus, limit);
    }

    private JobPhase phase() {
        return job().getStatus().getPhase();
    }

    /** Also does what the leader's job controller does. */
    private void pass(long millis) {
        cluster.pass(millis);
        for (int timer = 0; timer < 2; timer++) {
            cluster.cluster.apply(Envelope.newBuilder()
                    .setReconcileJobs(ReconcileJobs.newBuilder()
                            .addJobs(JobReconciliation.newBuilder().setJobUid(job().getUid()))));
        }
        cluster.settle();
        assertThat(Conservation.problems(cluster.state())).isEmpty();
    }

    private void report(int index, TaskState state, long step) {
        Task task = cluster.state().job(job().getUid()).orElseThrow().tasks().get(index);
        NodeEntry node = cluster.state().node(task.getNode()).orElseThrow();
        StatusReport.Builder report = StatusReport.newBuilder()
                .setNodeEpoch(node.node().getStatus().getEpoch())
                .setSequence(node.node().getStatus().getReportSequence() + 1);
        report.addTasksBuilder()
                .setAllocationId(task.getAllocationId())
                .setEpoch(node.allocation(task.getAllocationId()).orElseThrow().getEpoch())
                .setState(state)
                .setCheckpointStep(step);
        cluster.cluster.apply(Envelope.newBuilder()
                .setReportTasks(ReportTasks.newBuilder().setNode(task.getNode()).setReport(report)));
    }

    private void stall(int... suspects) {
        IntStream.range(0, cluster.nodesOf("train").size()).forEach(i -> report(i, TaskState.TASK_STATE_RUNNING, 0));
        StallJob.Builder stall = StallJob.newBuilder()
                .setJobUid(job().getUid())
                .setAttempt(job().getStatus().getAttempt());
        IntStream.of(suspects)
                .forEach(i -> stall.addSuspectsBuilder().setGroup("g").setIndex(i));
        cluster.cluster.apply(Envelope.newBuilder().setStallJob(stall));
        cluster.cluster.stop(job().getUid());
    }

    private void lose(String node) {
        cluster.cluster.fence(node, "dead");
        cluster.cluster.stop(job().getUid());
    }

    @Test
    void aCrashRestartsOnTheSameNodesAfterItsBackoffAndAheadOfTheQueue() {
        List<String> nodes = start(3, train(3));
        queueUrgentJob();
        cluster.fail("train", CRASH);
        pass(500);
        assertThat(NominationReason.code(job())).isEqualTo(WaitCode.WAIT_CODE_RETRY_BACKOFF);
        assertThat(cluster.runningNames()).isEmpty();
        pass(500);
        assertThat(cluster.nodesOf("train")).isEqualTo(nodes);
        assertThat(job().getStatus().hasRestart()).isFalse();
    }

    @Test
    void noNewTaskIsBoundWhileAnOldOneMayRun() {
        List<String> nodes = start(2, train(2));
        report(0, TaskState.TASK_STATE_FAILED, 0);
        queueUrgentJob();
        pass(2 * WAIT);
        assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_RESTARTING);
        assertThat(cluster.runningNames()).isEmpty();
        report(1, TaskState.TASK_STATE_FAILED, 0);
        assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
        assertThat(cluster.nodesOf("train")).isEqualTo(nodes);
        assertThat(job().getStatus().getFailedNodesList()).hasSize(1);
    }

    @Test
    void onlyALostNodeIsReplacedAndTheQueueDoesNotGetTheFreeOne() {
        List<String> nodes = start(4, train(3));
        queueUrgentJob();
        lose(nodes.get(1));
        pass(0);
        assertThat(cluster.runningNames()).containsExactly("train");
        assertThat(cluster.nodesOf("train"))
                .startsWith(nodes.get(0))
                .endsWith(nodes.get(2))
                .doesNotContain(nodes.get(1));
    }

    @Test
    void withoutAReplacementTheGangSaysWhyItWaitsAndIsThenRequeued() {
        List<String> nodes = start(3, train(3));
        queueUrgentJob();
        lose(nodes.get(1));
        pass(WAIT - 1);
        assertThat(NominationReason.code(job())).isEqualTo(WaitCode.WAIT_CODE_REPLACEMENT);
        assertThat(Explainer.explain(cluster.snapshot("train"), job()).getReason())
                .contains("replacement node for 1 task");
        pass(1);
        assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        assertThat(cluster.runningNames()).containsExactly("urgent");
    }

    @Test
    void aNewLeaderReplacesWhatIsMissing() {
        List<String> nodes = start(3, train(2));
        lose(nodes.get(0));
        cluster = new TestCluster(VirtualCluster.of(cluster.state()));
        pass(0);
        assertThat(cluster.nodesOf("train")).hasSize(2).endsWith(nodes.get(1));
    }

    @Test
    void aRestoreDuringTheBackoffBindsNothingOnNodesThatHaveNotReported() {
        start(3, train(3));
        cluster.fail("train", CRASH);
        ClusterState backup = cluster.state();
        cluster = new TestCluster(VirtualCluster.of(
                backup.at(1_000, backup.term()).apply(new Restore("c2", "h2", 1_000).changes(backup))));

        pass(1_000);
        assertThat(cluster.runningNames()).isEmpty();
        pass(WAIT);
        assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);

        cluster.nodes(3, "new", 4).settle();
        assertThat(cluster.nodesOf("train")).hasSize(3).allMatch(node -> node.startsWith("new"));
    }

    @Test
    void aStallReplacesOnlyItsSuspectsEvenAtTheFullQuota() {
        cluster.tenant("t", tenant -> tenant.setMax(TestCluster.devices("gpu", 12)));
        List<String> nodes = start(4, train(3));
        stall();
        pass(1_000);
        assertThat(cluster.nodesOf("train")).isEqualTo(nodes);
        stall(1);
        pass(2_000);
        assertThat(cluster.nodesOf("train"))
                .startsWith(nodes.get(0))
                .endsWith(nodes.get(2))
                .doesNotContain(nodes.get(1));
        assertThat(cluster.gpus("t")).isEqualTo(12);
    }

    @Test
    void restartsInPlaceEndWithTheTimeLimitOfTheFirstAttemptAndBeginAnewAfterTheQueue() {
        Job.Builder job = train(1);
        job.getSpecBuilder().setTimeLimitMillis(50 * MINUTE);
        job.getSpecBuilder().getRetryBuilder().setBackoffMillis(1_000).setBackoffMaxMillis(1_000);
        start(1, job);
        for (int round = 0; round < 2; round++) {
            cluster.submit(job("other", "waits" + round, 1, 4, 0));
            for (int crash = 0; crash < 2; crash++) {
                crashAfter(20 * MINUTE);
                assertThat(cluster.runningNames()).containsExactly("train");
            }
            crashAfter(20 * MINUTE);
            assertThat(cluster.runningNames()).containsExactly("waits" + round);
            cluster.cluster.finish(cluster.live("waits" + round).getUid());
            pass(1_000);
            assertThat(cluster.runningNames()).containsExactly("train");
        }
    }

    private void crashAfter(long millis) {
        pass(millis);
        cluster.fail("train", CRASH);
        pass(1_000);
        pass(JobLimits.SUSPECT_WAIT_MILLIS);
    }

    @Test
    void aSuspectNodeIsUsedAgainIfNoOtherComes() {
        List<String> nodes = start(2, train(2));
        queueUrgentJob();
        cluster.fail("train", NO_LAUNCH);
        pass(JobLimits.SUSPECT_WAIT_MILLIS - 1);
        assertThat(cluster.runningNames()).isEmpty();
        pass(1);
        assertThat(cluster.nodesOf("train")).isEqualTo(nodes);
    }

    @Test
    void theSecondCrashOnANodeMovesItsTaskToASpare() {
        Job.Builder job = train(2);
        job.getSpecBuilder().getGroupsBuilder(0).setSpares(1);
        List<String> nodes = start(3, job);
        cluster.fail("train", CRASH);
        pass(1_000);
        assertThat(cluster.nodesOf("train")).isEqualTo(nodes);
        cluster.fail("train", CRASH);
        pass(2_000);
        assertThat(cluster.nodesOf("train")).hasSize(2).endsWith(nodes.get(1)).doesNotContain(nodes.get(0));
    }

    @Test
    void aCrashLoopFreesItsDevicesOnceItsBackoffIsLong() {
        start(2, train(2));
        for (int stalls = 0; stalls < 4; stalls++) {
            stall();
            assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_NOMINATED);
            pass(8_000);
        }
        stall();
        assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        assertThat(cluster.gpus("t")).isZero();
    }

    @Test
    void aCheckpointResetsTheBackoff() {
        start(1, train(1));
        for (int step = 1; step < 8; step++) {
            report(0, TaskState.TASK_STATE_RUNNING, step);
            stall();
            pass(1_000);
            assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
        }
    }

    @Test
    void aHoldFreesWhatTheGangKept() {
        start(2, train(2));
        cluster.fail("train", CRASH);
        cluster.cluster.apply(Envelope.newBuilder()
                .setAmendJob(
                        AmendJob.newBuilder().setTenant("t").setJob("train").setHeld(true)));
        pass(1_000);
        assertThat(phase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        assertThat(cluster.gpus("t")).isZero();
    }

    @Test
    void aNodeThatIsCordonedDuringTheBackoffIsReplaced() {
        List<String> nodes = start(3, train(2));
        cluster.fail("train", CRASH);
        cluster.cluster.apply(
                Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode(nodes.get(1))));
        pass(1_000);
        assertThat(cluster.nodesOf("train")).hasSize(2).startsWith(nodes.get(0)).doesNotContain(nodes.get(1));
    }

    @Test
    void theNewTimeLimitDoesNotReachIntoAReservation() {
        Job.Builder job = train(2);
        job.getSpecBuilder().setTimeLimitMillis(60 * MINUTE);
        List<String> nodes = start(3, job);
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("maintenance")
                .addNodes(nodes.get(1))
                .setStartMillis(cluster.now() + 70 * MINUTE)
                .setDurationMillis(MINUTE));
        pass(30 * MINUTE);
        cluster.fail("train", CRASH);
        pass(1_000);
        assertThat(cluster.nodesOf("train")).hasSize(2).startsWith(nodes.get(0)).doesNotContain(nodes.get(1));
    }

    @Test
    void withoutOtherRoomItKeepsItsNodesUntilAReservationBegins() {
        List<String> nodes = start(2, train(2));
        reserveInAnHour(nodes.get(1));
        cluster.fail("train", CRASH);
        pass(1_000);
        assertThat(NominationReason.ofRestart(job()))
                .hasValueSatisfying(why -> assertThat(why).contains("coming reservation"));
        pass(JobLimits.SUSPECT_WAIT_MILLIS);
        assertThat(cluster.nodesOf("train")).isEqualTo(nodes);
        pass(60 * MINUTE);
        assertThat(cluster.preemptions).containsExactly(List.of("", "train"));
    }

    private void reserveInAnHour(String... nodes) {
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("maintenance")
                .addAllNodes(Stream.of(nodes).sorted().toList())
                .setStartMillis(cluster.now() + 60 * MINUTE)
                .setDurationMillis(MINUTE));
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1"})
    void anElasticGangAndOneWithASpareLeaveAComingReservationWhole(int min, int spares) {
        Job.Builder job = train(2);
        job.getSpecBuilder().getGroupsBuilder(0).setMinCount(min).setSpares(spares);
        List<String> nodes = start(3, job);
        reserveInAnHour(nodes.get(1));
        cluster.fail("train", CRASH);
        pass(1_000);
        assertThat(cluster.nodesOf("train")).hasSize(2).startsWith(nodes.get(0)).doesNotContain(nodes.get(1));
    }

    @Test
    void aSliceLeavesAComingReservationWithTheTasksThatShareItsRack() {
        for (int i = 0; i < 4; i++) {
            NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
            spec.addNumaBuilder().addCoreIds(0);
            spec.addDomainsBuilder().setLevel("rack").setName("r" + i / 2);
            cluster.cluster.register("n" + i, spec.build());
        }
        Job.Builder job = train(2);
        TaskGroup.Builder group = job.getSpecBuilder().getGroupsBuilder(0);
        group.getResourcesBuilder().clearDevices().setCpuMillicores(1_000);
        group.getTopologyBuilder().setSliceTasks(2).setSliceLevel("rack");
        cluster.run(job);
        List<String> nodes = cluster.nodesOf("train");
        reserveInAnHour(nodes.get(1));
        cluster.fail("train", CRASH);
        pass(1_000);
        assertThat(cluster.nodesOf("train")).hasSize(2).doesNotContainAnyElementsOf(nodes);
    }

    @Test
    void aReplacementEntersTheGangsComingReservationAtOnceIfNothingElseIsFree() {
        List<String> nodes = start(3, train(2));
        reserveInAnHour("h-0", "h-1", "h-2");
        lose(nodes.get(1));
        pass(0);
        assertThat(cluster.nodesOf("train")).hasSize(2).startsWith(nodes.get(0)).doesNotContain(nodes.get(1));
    }

    @Test
    void anElasticGangStartsWithoutItsSuspect() {
        Job.Builder job = train(3);
        job.getSpecBuilder().getGroupsBuilder(0).setMinCount(2);
        List<String> nodes = start(3, job);
        cluster.fail("train", NO_LAUNCH);
        pass(1_000);
        assertThat(cluster.nodesOf("train")).isEqualTo(nodes.subList(1, 3));
    }

    @Test
    void aReplacementStaysInItsSegmentAndKeepsTheLimitPerNode() {
        for (int i = 0; i < 6; i++) {
            NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
            spec.addNumaBuilder().addAllCoreIds(List.of(0, 1, 2, 3));
            spec.addDomainsBuilder().setLevel("rack").setName("r" + i / 3);
            cluster.cluster.register("r" + i / 3 + "-" + i, spec.build());
        }
        Job.Builder job = train(2);
        TaskGroup.Builder group = job.getSpecBuilder().getGroupsBuilder(0);
        group.getResourcesBuilder().clearDevices().setCpuMillicores(1_000);
        group.getTopologyBuilder()
                .setSliceTasks(2)
                .setSliceLevel("rack")
                .setSpread("node")
                .setMaxPerDomain(1);
        cluster.run(job);
        List<String> nodes = cluster.nodesOf("train");
        lose(nodes.get(1));
        pass(0);
        assertThat(cluster.nodesOf("train"))
                .hasSize(2)
                .doesNotHaveDuplicates()
                .startsWith(nodes.get(0))
                .allMatch(node -> node.startsWith(nodes.get(0).substring(0, 2)));
    }
}
