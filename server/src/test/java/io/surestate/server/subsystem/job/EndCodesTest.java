package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Terminations;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Termination;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequeueJob;
import io.surestate.server.fixture.BatchCluster;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The codes that tasks, jobs and events record, with the leader's scheduler and job controller. */
class EndCodesTest {
    private static final long SECOND = 1_000;

    private BatchCluster cluster = new BatchCluster().node("n1", 4);

    @AfterEach
    void consistent() {
        cluster.assertConsistent();
    }

    private Termination termination(String job) {
        return cluster.job(job).getStatus().getTermination();
    }

    private List<Task> endedTasks(String job) {
        return JobLookup.lastTasks(cluster.view(), cluster.job(job));
    }

    private List<JobEvent> events(String job) {
        return cluster.view().history().events(cluster.job(job).getUid(), 0, 100);
    }

    private List<EndCode> recorded(String job) {
        return events(job).stream()
                .filter(JobEvent::hasTermination)
                .map(event -> event.getTermination().getCode())
                .toList();
    }

    private void fail(String job, int task, Consumer<TaskReport.Builder> how) {
        cluster.report(
                List.of(cluster.tasks(job).get(task)),
                report -> how.accept(report.setState(TaskState.TASK_STATE_FAILED)));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "END_CODE_(NONZERO_EXIT|OUT_OF_MEMORY|IMAGE_FAILED)")
    void aGangEndsAsTheTaskThatFailedFirst(EndCode code) {
        cluster.submit("gang", spec -> spec.getGroupsBuilder(0).setCount(2));
        fail("gang", 1, report -> report.setEndCode(code).setExitCode(3).setReason("reworded"));

        assertThat(termination("gang"))
                .isEqualTo(Termination.newBuilder().setCode(code).setExitCode(3).build());
        assertThat(endedTasks("gang")).extracting(Task::getEndCode).containsExactly(EndCode.END_CODE_STOPPED, code);
        assertThat(recorded("gang")).containsExactly(code);
    }

    @Test
    void theReportOfAnOlderAgentIsClassified() {
        cluster.submit("large", spec -> {});
        cluster.submit("denied", spec -> {});
        fail(
                "large",
                0,
                report -> report.setSignal(9).setReason("killed by signal 9 (SIGKILL): out of memory (limit: 1Gi)"));
        fail("denied", 0, report -> report.setDenied(true).setReason("cannot be started: mounts"));

        assertThat(termination("large").getCode()).isEqualTo(EndCode.END_CODE_OUT_OF_MEMORY);
        assertThat(termination("denied").getCode()).isEqualTo(EndCode.END_CODE_DENIED);
    }

    @ParameterizedTest
    @CsvSource({"8, false", "9, true"})
    void codesAreStoredAndDecideFromLevelNine(int level, boolean coded) {
        cluster = new BatchCluster(level).node("n1", 4);
        cluster.submit("train", spec -> {});
        fail(
                "train",
                0,
                report -> report.setEndCode(EndCode.END_CODE_SECRET_FAILED).setReason("reworded"));

        JobStatus status = cluster.job("train").getStatus();
        assertThat(status.hasTermination()).isEqualTo(coded);
        assertThat(endedTasks("train").get(0).getEndCodeValue() != 0).isEqualTo(coded);
        assertThat(!recorded("train").isEmpty()).isEqualTo(coded);
        assertThat(status.getFailedNodes(0).getLaunchFailed()).isEqualTo(coded);
    }

    @Test
    void eachAttemptKeepsItsOwnEnd() {
        cluster.node("n2", 4)
                .submit(
                        "train",
                        spec -> spec.getRetryBuilder().setMaxAttempts(2).setBackoffMillis(SECOND));
        cluster.fail("train");
        assertThat(termination("train").getExitCode()).isOne();
        cluster.advanceSeconds(2);
        assertThat(cluster.job("train").getStatus().hasTermination()).isFalse();
        cluster.run(Envelope.newBuilder()
                .setRequeueJob(RequeueJob.newBuilder().setTenant("default").setJob("train")));
        cluster.report(cluster.tasks("train"), report -> report.setState(TaskState.TASK_STATE_LOST));
        cluster.report(
                cluster.tasks("train"),
                report -> report.setState(TaskState.TASK_STATE_LOST).setProlog(PrologResult.PROLOG_RESULT_FAILED));
        cluster.succeed("train");

        assertThat(recorded("train"))
                .containsExactly(
                        EndCode.END_CODE_NONZERO_EXIT,
                        EndCode.END_CODE_REQUEUED,
                        EndCode.END_CODE_NODE_FAILED,
                        EndCode.END_CODE_PROLOG_FAILED,
                        EndCode.END_CODE_COMPLETED);
        assertThat(termination("train")).isEqualTo(Terminations.of(EndCode.END_CODE_COMPLETED));
    }

    @Test
    void theClusterSaysWhyItEndedAJob() {
        String first = cluster.submit(
                        "cancelled",
                        spec -> spec.getRetryBuilder().setMaxAttempts(2).setBackoffMillis(60 * SECOND))
                .getUid();
        cluster.submit("dependent", spec -> spec.getDependenciesBuilder().addAfterOk(first));
        cluster.submit("slow", spec -> spec.setTimeLimitMillis(SECOND));
        long deadline = cluster.job("slow").getCreatedMillis() + 2 * SECOND;
        cluster.submit("late", spec -> spec.setDeadlineMillis(deadline));
        cluster.fail("cancelled");
        cluster.cancel("cancelled");
        cluster.advanceSeconds(5);

        assertThat(Stream.of("cancelled", "dependent", "slow", "late").map(this::termination))
                .containsExactly(
                        Terminations.of(EndCode.END_CODE_CANCELLED), Terminations.of(EndCode.END_CODE_DEPENDENCY),
                        Terminations.of(EndCode.END_CODE_TIME_LIMIT), Terminations.of(EndCode.END_CODE_DEADLINE));
        assertThat(endedTasks("dependent")).extracting(Task::getEndCode).containsExactly(EndCode.END_CODE_STOPPED);
    }

    @Test
    void anArrayEndsByItsElements() {
        cluster.submit("sweep", spec -> spec.getArrayBuilder().setIndices("0-1").setMaxRunning(1));
        assertThat(cluster.cancel("sweep_1")
                        .getJob()
                        .getStatus()
                        .getTermination()
                        .getCode())
                .isEqualTo(EndCode.END_CODE_CANCELLED);
        cluster.fail("sweep_0");

        assertThat(Stream.of("sweep", "sweep_0", "sweep_1")
                        .map(job -> termination(job).getCode()))
                .containsExactly(
                        EndCode.END_CODE_ELEMENTS_FAILED, EndCode.END_CODE_NONZERO_EXIT, EndCode.END_CODE_CANCELLED);
    }
}
