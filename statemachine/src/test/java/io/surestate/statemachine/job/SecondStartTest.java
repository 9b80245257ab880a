package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.cluster.Restore;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecondStartTest {
    private final TestCluster cluster = TestCluster.with("n0", "n1", "n2");
    private String uid = "";

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(JobSpec.Builder spec) {
        start(spec, FeatureLevels.NEWEST);
    }

    private void start(JobSpec.Builder spec, int level) {
        cluster.run(Commands.raiseLevel(level));
        uid = cluster.start("job", spec.build()).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
    }

    private JobStatus status() {
        return cluster.state()
                .job(uid)
                .map(JobEntry::job)
                .orElseGet(() -> cluster.finished(uid))
                .getStatus();
    }

    /** Each task needs a node of its own. */
    private static JobSpec.Builder gang(int count, LeaseEnd policy) {
        return Commands.gang(count, 0, Commands.nodeSpec().getMemoryBytes())
                .clearRetry()
                .setOnLeaseEnd(policy);
    }

    private Hello.Builder rebooted(int index, TaskState state) {
        Task task = cluster.task(uid, index);
        return Commands.hello(task.getNode())
                .setBootId("boot-2")
                .addInventory(cluster.reportOf(task)
                        .setState(state)
                        .setPid(7)
                        .setExitCode(state == TaskState.TASK_STATE_FAILED ? 3 : 0));
    }

    private void returnAfterLoss(Hello.Builder hello) {
        cluster.loseNode(hello.getNodeName());
        assertThat(cluster.run(Commands.register(hello)).hasNode()).isTrue();
    }

    private void drainToDeadline() {
        cluster.run(Commands.drain(cluster.task(uid, 0).getNode(), 1));
        cluster.advance(1);
        cluster.run(Commands.tick());
    }

    @ParameterizedTest
    @CsvSource({"12, SUCCEEDED, SUCCEEDED", "12, FAILED, FAILED", "12, LOST, PENDING", "11, SUCCEEDED, PENDING"})
    void exitBeforeARebootCounts(int level, String state, String phase) {
        start(gang(1, LeaseEnd.LEASE_END_KEEP), level);
        returnAfterLoss(rebooted(0, TaskState.valueOf("TASK_STATE_" + state)));
        assertThat(status().getPhase().name()).endsWith(phase);
    }

    @ParameterizedTest
    @CsvSource({"SUCCEEDED, 0", "FAILED, 3"})
    void bootThatMustWaitForTheLeaseRecordsTheExitAndFreesNothing(String state, int code) {
        start(gang(1, LeaseEnd.LEASE_END_STOP));
        Hello.Builder hello = rebooted(0, TaskState.valueOf("TASK_STATE_" + state));
        for (int time = 0; time < 2; time++) {
            TestCluster.assertRefused(cluster.run(Commands.register(hello)), ErrorCode.ERROR_CODE_NODE_CONFLICT);
        }
        assertThat(cluster.state().node(hello.getNodeName()).orElseThrow().allocations())
                .hasSize(1);
        cluster.loseNode(hello.getNodeName());
        assertThat(status().getPhase().name()).endsWith(state);
        assertThat(status().getTermination().getExitCode()).isEqualTo(code);
        assertThat(status().getAttempt()).isEqualTo(1);
    }

    @Test
    void taskKeepsItsAllocationForTheEpilogAfterAReboot() {
        start(gang(1, LeaseEnd.LEASE_END_KEEP));
        Hello.Builder hello = rebooted(0, TaskState.TASK_STATE_RUNNING);
        hello.getInventoryBuilder(0).setExitState(TaskState.TASK_STATE_SUCCEEDED);
        returnAfterLoss(hello);
        assertThat(JobState.of(status())).isEqualTo(JobState.COMPLETING);
        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
    }

    @ParameterizedTest
    @CsvSource({"true, false, SUCCEEDED", "true, true, SUCCEEDED", "false, false, PENDING", "false, true, FAILED"})
    void successOfALeaderCountsThoughAnotherNodeReturnsFirst(boolean leader, boolean noRequeue, String phase) {
        JobSpec.Builder spec = gang(2, LeaseEnd.LEASE_END_KEEP).setNoRequeue(noRequeue);
        spec.getGroupsBuilder(0).setLeader(leader);
        start(spec);
        returnAfterLoss(rebooted(1, TaskState.TASK_STATE_LOST));
        returnAfterLoss(rebooted(0, TaskState.TASK_STATE_SUCCEEDED));
        assertThat(status().getPhase().name()).endsWith(phase);
    }

    @Test
    void requeuedGangSucceedsOnceEachOfItsOwnNodesHasSaidSo() {
        start(gang(2, LeaseEnd.LEASE_END_STOP));
        Hello.Builder first = rebooted(0, TaskState.TASK_STATE_SUCCEEDED);
        Hello.Builder second = rebooted(1, TaskState.TASK_STATE_SUCCEEDED);
        cluster.loseNode(second.getNodeName());
        returnAfterLoss(first);
        cluster.report(first.getNodeName(), second.getInventory(0));
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        cluster.run(Commands.register(second));
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateSuccessEndsARestartInPlace(boolean whileStopping) {
        start(gang(2, LeaseEnd.LEASE_END_STOP)
                .setCheckpoint(Commands.checkpointed(1).getCheckpoint()));
        Hello.Builder hello = rebooted(0, TaskState.TASK_STATE_SUCCEEDED);
        cluster.loseNode(hello.getNodeName());
        assertThat(status().hasRestart()).isTrue();
        if (whileStopping) {
            cluster.run(Commands.register(hello));
        }
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_SUCCEEDED);
        cluster.run(Commands.register(hello));
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
        assertThat(cluster.state().nodes()).allMatch(node -> node.allocations().isEmpty());
    }

    @Test
    void lateSuccessLeavesTheNextAttemptAloneOnceItIsPlaced() {
        start(gang(1, LeaseEnd.LEASE_END_STOP));
        Hello.Builder hello = rebooted(0, TaskState.TASK_STATE_SUCCEEDED);
        cluster.loseNode(hello.getNodeName());
        cluster.place(uid);
        cluster.run(Commands.register(hello));
        assertThat(cluster.task(uid, 0).getState()).isEqualTo(TaskState.TASK_STATE_ALLOCATED);
    }

    @ParameterizedTest
    @CsvSource({"11, PENDING", "12, SUCCEEDED"})
    void programThatSucceedsBeforeItsEvictionArrivesHasFinished(int level, String phase) {
        start(gang(1, LeaseEnd.LEASE_END_KEEP), level);
        drainToDeadline();
        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);
        assertThat(status().getPhase().name()).endsWith(phase);
    }

    private Allocation allocation() {
        Task task = cluster.task(uid, 0);
        return cluster.state()
                .allocation(task.getNode(), task.getAllocationId())
                .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(names = {"END_CODE_NODE_FAILED", "END_CODE_PROLOG_FAILED", "END_CODE_MOVED", "END_CODE_PREEMPTED"})
    void noRequeueFailsAnInterruptedJob(EndCode cause) {
        start(gang(2, LeaseEnd.LEASE_END_STOP)
                .setNoRequeue(true)
                .setCheckpoint(Commands.checkpointed(1).getCheckpoint()));
        switch (cause) {
            case END_CODE_NODE_FAILED -> cluster.loseNode(cluster.task(uid, 0).getNode());
            case END_CODE_PROLOG_FAILED ->
                cluster.report(
                        cluster.task(uid, 0),
                        TaskState.TASK_STATE_LOST,
                        report -> report.setProlog(PrologResult.PROLOG_RESULT_FAILED));
            case END_CODE_MOVED -> drainToDeadline();
            default ->
                cluster.run(Commands.plan(Plans.gang(
                                cluster,
                                cluster.submit("urgent", Commands.gang(1)).getUid())
                        .setNominate(true)
                        .addEvictions(Plans.evict(allocation()))
                        .build()));
        }
        cluster.tasks(uid).stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_STOPPING)
                .forEach(task -> cluster.report(task, TaskState.TASK_STATE_CANCELLED));
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_FAILED);
        assertThat(status().getTermination().getCode()).isEqualTo(cause);
        assertThat(status().getReason()).endsWith("noRequeue forbids another start");
    }

    @Test
    void noRequeueRefusesMovesAndRequeues() {
        start(gang(1, LeaseEnd.LEASE_END_KEEP).setNoRequeue(true));
        assertThat(cluster.run(Commands.plan(Placer.move(cluster.state(), uid, List.of(allocation()))))
                        .getPlan()
                        .getConflicts(0)
                        .getMessage())
                .contains("noRequeue");
        Envelope.Builder requeue = Envelope.newBuilder();
        requeue.getRequeueJobBuilder().setTenant(Commands.TENANT).setJob(uid);
        assertThat(cluster.run(requeue.build()).getRejected().getMessage()).contains("noRequeue");
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
    }

    @Test
    void restoreHoldsAJobWithNoRequeue() {
        Job job = cluster.start(
                "once", gang(1, LeaseEnd.LEASE_END_KEEP).setNoRequeue(true).build());
        assertThat(cluster.state()
                        .apply(new Restore("c2", "h2", 1_000).changes(cluster.state()))
                        .job(job.getUid())
                        .orElseThrow()
                        .job()
                        .getSpec()
                        .getHeld())
                .isTrue();
    }

    @Test
    void restartInPlaceReplacesTheLostNodeOfATaskThatHadFailed() {
        start(gang(2, LeaseEnd.LEASE_END_STOP)
                .setRetry(Commands.gang(1).getRetry())
                .setCheckpoint(Commands.checkpointed(1).getCheckpoint()));
        Hello.Builder hello = rebooted(0, TaskState.TASK_STATE_FAILED);
        cluster.run(Commands.register(hello));
        cluster.loseNode(hello.getNodeName());
        assertThat(cluster.task(uid, 0).getEndCode()).isEqualTo(EndCode.END_CODE_NONZERO_EXIT);
        assertThat(cluster.task(uid, 0).getExitCode()).isEqualTo(3);
        assertThat(status().getFailures()).isEqualTo(1);
        assertThat(status().getRestart().getMissingTasks()).isEqualTo(1);
    }
}
