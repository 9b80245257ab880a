package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RollbacksTest {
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

    private static JobSpec.Builder gang(int count, int rollBackAfter) {
        JobSpec.Builder spec = Commands.checkpointed(count).toBuilder();
        spec.getCheckpointBuilder().setRollBackAfter(rollBackAfter);
        spec.getRetryBuilder()
                .setMaxAttempts(rollBackAfter == 0 ? 1 : 20)
                .setBackoffMaxMillis(2_000)
                .getExitCodesBuilder()
                .addIgnore(75);
        return spec;
    }

    private static Consumer<TaskReport.Builder> keeping(long... steps) {
        return report ->
                LongStream.of(steps).forEach(step -> report.addKeptSteps(step).setCheckpointStep(step));
    }

    /** Commits the steps 1 to 3, one each minute. */
    private void train(JobSpec.Builder spec) {
        start(spec);
        for (int step = 1; step <= 3; step++) {
            cluster.advance(60_000);
            cluster.reportAll(
                    uid,
                    TaskState.TASK_STATE_RUNNING,
                    keeping(LongStream.rangeClosed(1, step).toArray()));
        }
    }

    private Outcome requeue(long step) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getRequeueJobBuilder().setTenant(Commands.TENANT).setJob(uid).setFromStep(step);
        if (cluster.state().job(uid).isEmpty()) {
            command.getRequeueJobBuilder()
                    .getFinishedBuilder()
                    .setJob(cluster.finished(uid))
                    .setRequeuesBefore(cluster.state().meta().getHistoryRequeues());
        }
        return cluster.run(command.build());
    }

    private void nextAttempt() {
        for (int timer = 0; timer < 2; timer++) {
            cluster.advance(5_000);
            Envelope.Builder reconcile = Envelope.newBuilder();
            reconcile.getReconcileJobsBuilder().addJobsBuilder().setJobUid(uid);
            cluster.run(reconcile.build());
        }
        if (status().getPhase() == JobPhase.JOB_PHASE_PENDING) {
            cluster.place(uid);
        }
    }

    private void crash(int code, long... kept) {
        cluster.reportAll(uid, TaskState.TASK_STATE_FAILED, keeping(kept).andThen(report -> report.setExitCode(code)));
    }

    private void failToStart(Long... kept) {
        cluster.report(
                cluster.task(uid, 0),
                TaskState.TASK_STATE_FAILED,
                report -> report.setEndCode(EndCode.END_CODE_LAUNCH_FAILED).addAllKeptSteps(List.of(kept)));
    }

    private long step() {
        return status().getCheckpoint().getStep();
    }

    private List<String> rollbacks() {
        return cluster.events(uid).stream()
                .filter(event -> event.getKind() == JobEventKind.JOB_EVENT_KIND_ROLLED_BACK)
                .map(JobEvent::getMessage)
                .toList();
    }

    @Test
    void runningGangRollsBackWhateverItPublishesWhileItStops() {
        train(gang(2, 0));
        assertThat(requeue(1).getJob().getStatus().getPlannedStop()).isFalse();
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED, keeping(1, 2, 3, 4));
        assertThat(step()).isEqualTo(1);
        assertThat(status().getProductiveMillis()).isEqualTo(60_000);
        assertThat(rollbacks()).containsExactly("to step 1; gave up step 4 on request, and with it 120 s of work");
        nextAttempt();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING, keeping(1, 2));
        assertThat(step()).isEqualTo(2);
    }

    @Test
    void stepThatOneMemberLacksIsRefusedAndChangesNothing() {
        train(gang(2, 0));
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_RUNNING, keeping(2, 3));
        JobStatus before = status();
        assertThat(requeue(1).getRejected().getMessage()).contains("a step that is kept: 2, 3");
        assertThat(status()).isEqualTo(before);
    }

    @Test
    void stepThatIsDeletedDuringTheStopHoldsTheJob() {
        train(gang(2, 0));
        requeue(1);
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED, keeping(2, 3, 4));
        assertThat(step()).isEqualTo(4);
        assertThat(cluster.job(uid).getSpec().getHeld()).isTrue();
        assertThat(status().getReason()).contains("step 1 was gone", "2, 3, 4");
    }

    @Test
    void failedJobRollsBackAndReturnsIfTheStepWasDeletedSince() {
        train(gang(1, 0));
        crash(1, 1, 2, 3);
        TestCluster.assertRefused(requeue(7), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_FAILED);
        requeue(2);
        assertThat(rollbacks()).containsExactly("to step 2; gave up step 3 on request, and with it 60 s of work");
        nextAttempt();
        failToStart(1L, 3L);
        requeue(3);
        assertThat(step()).isEqualTo(3);
        assertThat(status().getProductiveMillis()).isZero();
    }

    @Test
    void stepZeroStartsAfresh() {
        train(gang(1, 0));
        requeue(0);
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED);
        assertThat(status().hasCheckpoint()).isFalse();
        assertThat(status().getProductiveMillis()).isZero();
    }

    @Test
    void stepOlderThanAFullListIsAcceptedAndItsTimeInterpolated() {
        start(gang(1, 0));
        for (int step = 1; step <= 40; step++) {
            cluster.advance(1_000);
            cluster.reportAll(
                    uid,
                    TaskState.TASK_STATE_RUNNING,
                    keeping(LongStream.rangeClosed(Math.max(1, step - 15), step).toArray()));
        }
        assertThat(status().getCheckpointHistory().getCommitsCount()).isEqualTo(16);
        requeue(5);
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED);
        assertThat(step()).isEqualTo(5);
        assertThat(status().getProductiveMillis()).isEqualTo(5_000);
    }

    @Test
    void elasticGroupNeedsTheStepOfItsMinimum() {
        train(Commands.elastic(2, 3).toBuilder());
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_RUNNING, keeping(2, 3));
        cluster.report(cluster.task(uid, 2), TaskState.TASK_STATE_RUNNING, keeping(3));
        assertThat(requeue(1).hasRejected()).isTrue();
        assertThat(requeue(2).hasJob()).isTrue();
    }

    @Test
    void oldAgentCannotCommitTheBadStepAgain() {
        train(gang(1, 0));
        requeue(2);
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED);
        nextAttempt();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING, report -> report.setCheckpointStep(3));
        assertThat(step()).isEqualTo(2);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING, report -> report.setCheckpointStep(4));
        assertThat(step()).isEqualTo(4);
        assertThat(requeue(2).getRejected().getMessage()).contains("before 0.7.0");
    }

    @Test
    void policyGoesBackStepByStepInPlaceButNeverToTheBeginning() {
        train(gang(2, 2));
        List<Long> steps = new ArrayList<>();
        for (int attempt = 0; attempt < 8; attempt++) {
            crash(1, LongStream.rangeClosed(1, step()).toArray());
            assertThat(status().hasRestart()).isTrue();
            steps.add(step());
            nextAttempt();
        }
        assertThat(steps).containsExactly(3L, 3L, 2L, 2L, 1L, 1L, 1L, 1L);
        assertThat(rollbacks())
                .hasSize(2)
                .startsWith("to step 2; gave up step 3 because 2 attempts from it failed, and with it 60 s of work");
        assertThat(status().getProductiveMillis()).isEqualTo(60_000);
    }

    @Test
    void policyCountsOnlyFailuresOfTheProgramWithoutProgress() {
        train(gang(1, 1));
        List<Runnable> ends = List.of(
                () -> crash(1, 1, 2, 3),
                () -> crash(75, 1, 2, 3),
                () -> cluster.reportAll(uid, TaskState.TASK_STATE_LOST),
                this::failToStart,
                () -> failToStart(1L, 2L, 3L),
                () -> crash(1, 2, 3, 4));
        for (Runnable end : ends) {
            end.run();
            nextAttempt();
        }
        assertThat(rollbacks()).isEmpty();
        crash(1, 2, 3, 4);
        assertThat(step()).isEqualTo(3);
    }

    @Test
    void policyLeavesADeletedStepAtOnceAndBlamesNoNode() {
        train(gang(2, 5));
        crash(1, 1, 2, 3);
        nextAttempt();
        failToStart(1L, 2L);
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_CANCELLED);
        assertThat(rollbacks())
                .containsExactly("to step 2; gave up step 3 because it is missing, and with it 60 s of work");
        assertThat(status().getFailedNodesList()).isEmpty();
    }

    @Test
    void nothingIsRecordedOrRolledBackBelowTheLevel() {
        start(gang(1, 0), FeatureLevels.ROLLBACKS - 1);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING, keeping(1, 2));
        assertThat(cluster.task(uid, 0).getKeptStepsList()).isEmpty();
        assertThat(status().hasCheckpointHistory()).isFalse();
        assertThat(requeue(0).hasRejected()).isTrue();
    }
}
