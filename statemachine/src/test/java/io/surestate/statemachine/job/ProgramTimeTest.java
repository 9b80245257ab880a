package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.log.v1.ReconcileJobs;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The time of hooks changes no result. Each job has two tasks and a limit of one minute. */
class ProgramTimeTest {
    private static final long LIMIT = 60_000;

    private final TestCluster cluster = TestCluster.with("n1", "n2");
    private String uid = "";

    @AfterEach
    void close() {
        cluster.close();
    }

    private void place(int level, DataSet... dataSets) {
        cluster.run(Commands.raiseLevel(level));
        JobSpec.Builder spec = Commands.gang(2).toBuilder().setTimeLimitMillis(LIMIT);
        spec.getRetryBuilder().setMaxAttempts(2);
        spec.getGroupsBuilder(0).addAllDataSets(List.of(dataSets));
        uid = cluster.submit("train", spec.build()).getUid();
        cluster.place(uid);
    }

    private void pass(long millis) {
        cluster.advance(millis);
        cluster.run(Envelope.newBuilder()
                .setReconcileJobs(ReconcileJobs.newBuilder()
                        .addJobs(JobReconciliation.newBuilder().setJobUid(uid)))
                .build());
    }

    private void exit(int index, TaskState state) {
        cluster.report(
                cluster.task(uid, index),
                TaskState.TASK_STATE_RUNNING,
                report -> report.setExitState(state).setExitCode(state == TaskState.TASK_STATE_FAILED ? 3 : 0));
    }

    private JobStatus status() {
        return cluster.job(uid).getStatus();
    }

    @ParameterizedTest
    @CsvSource({"9, JOB_PHASE_SUCCEEDED", "8, JOB_PHASE_FAILED"})
    void aLongEpilogFailsNoJob(int level, JobPhase end) {
        place(level);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        exit(0, TaskState.TASK_STATE_SUCCEEDED);
        exit(1, TaskState.TASK_STATE_SUCCEEDED);
        pass(2 * LIMIT);
        assertThat(cluster.tasks(uid))
                .allMatch(task -> cluster.state()
                        .allocation(task.getNode(), task.getAllocationId())
                        .isPresent());

        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);
        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(end);
    }

    @Test
    void aTaskThatRunsOnStillReachesTheLimit() {
        place(FeatureLevels.PROGRAM_TIME);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        exit(0, TaskState.TASK_STATE_SUCCEEDED);
        pass(LIMIT + 1);
        assertThat(status().getEndCause()).isEqualTo(EndCause.END_CAUSE_TIME_LIMIT);
    }

    @Test
    void aNodeThatIsLostInTheEpilogRepeatsNoJob() {
        place(FeatureLevels.PROGRAM_TIME);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        cluster.report(cluster.task(uid, 0), TaskState.TASK_STATE_SUCCEEDED);
        exit(1, TaskState.TASK_STATE_SUCCEEDED);
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_LOST);
        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
    }

    @Test
    void aFailureCountsOnceAndAtItsExit() {
        place(FeatureLevels.PROGRAM_TIME);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        exit(0, TaskState.TASK_STATE_FAILED);
        assertThat(cluster.task(uid, 1).getState()).isEqualTo(TaskState.TASK_STATE_STOPPING);
        pass(2 * LIMIT);

        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_CANCELLED);
        cluster.report(cluster.task(uid, 0), TaskState.TASK_STATE_FAILED, report -> report.setExitCode(3));
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        assertThat(status().getFailures()).isOne();
        assertThat(status().getNodeLosses()).isZero();
        assertThat(status().getTermination().getExitCode()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {LIMIT / 2, 5 * LIMIT})
    void aPrologTakesNothingFromTheLimit(long prologMillis) {
        place(FeatureLevels.PROGRAM_TIME);
        pass(prologMillis);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        pass(LIMIT - 1_000);
        assertThat(status().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
        pass(2_000);
        assertThat(status().getEndCause()).isEqualTo(EndCause.END_CAUSE_TIME_LIMIT);
    }

    @Test
    void aJobHasLongerToCopyItsDataSets() {
        place(
                FeatureLevels.DATA_SETS,
                DataSet.newBuilder().setName("w").setPath("/m").setVersion("1").build());
        pass(2 * JobLimits.START_UP_MILLIS_MAX);
        assertThat(status().getEndCause()).isEqualTo(EndCause.END_CAUSE_UNSPECIFIED);
        pass(JobLimits.COPY_MILLIS_MAX);
        assertThat(status().getEndCause()).isEqualTo(EndCause.END_CAUSE_TIME_LIMIT);
    }

    @Test
    void aJobThatNeverStartsReachesItsLimit() {
        place(FeatureLevels.PROGRAM_TIME);
        pass(JobLimits.START_UP_MILLIS_MAX + 1);
        assertThat(status().getEndCause()).isEqualTo(EndCause.END_CAUSE_TIME_LIMIT);
    }
}
