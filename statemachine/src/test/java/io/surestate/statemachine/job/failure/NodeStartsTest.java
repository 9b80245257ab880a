package io.surestate.statemachine.job.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.FailedNode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.RetryPolicy;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeStartsTest {
    private static final String NO_LAUNCH = "cannot be started: working directory /secret: No such file or directory";

    private final TestCluster cluster = TestCluster.with("n1");
    private int jobs;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void raise() {
        cluster.run(Commands.raiseLevel(FeatureLevels.FAILED_NODES));
    }

    private Job start(String principal) {
        JobSpec spec = Commands.gang(1).toBuilder()
                .setRetry(RetryPolicy.newBuilder().setMaxAttempts(9))
                .build();
        Envelope.Builder submit = Commands.submit("j" + jobs++, spec).toBuilder();
        submit.getSubmitJobBuilder().getJobBuilder().setPrincipal(principal);
        Job job = cluster.run(submit.build()).getJob();
        cluster.place(job.getUid());
        cluster.reportAll(job.getUid(), TaskState.TASK_STATE_RUNNING);
        return job;
    }

    private Job fail(Job job, int exitCode, String reason) {
        cluster.reportAll(
                job.getUid(),
                TaskState.TASK_STATE_FAILED,
                report -> report.setExitCode(exitCode).setReason(reason));
        return cluster.job(job.getUid());
    }

    private void failLaunches(int count) {
        IntStream.range(0, count).forEach(i -> fail(start("ada"), 1, NO_LAUNCH));
    }

    private NodeEntry node() {
        return cluster.state().node("n1").orElseThrow();
    }

    private List<String> conditions() {
        return node().node().getStatus().getConditionsList().stream()
                .map(NodeCondition::getName)
                .toList();
    }

    @Test
    void nothingIsRecordedBelowTheLevel() {
        cluster.run(Commands.raiseLevel(FeatureLevels.FAILED_NODES - 1));
        failLaunches(3);
        assertThat(node().node().getStatus().hasStartFailures()).isFalse();
        assertThat(conditions()).isEmpty();
        assertThat(fail(start("ada"), 1, NO_LAUNCH).getStatus().getFailedNodesList())
                .isEmpty();
    }

    @Test
    void theThirdJobRaisesAConditionThatLeavesTheNodeOpenAndTellsNoSecret() {
        raise();
        failLaunches(2);
        assertThat(conditions()).isEmpty();
        Job last = fail(start("ada"), 127, "exit code 127: command not found: /secret");
        assertThat(conditions()).containsExactly("start-failures");
        assertThat(node().node().getStatus().getConditions(0).getReason())
                .endsWith(last.getUid())
                .doesNotContain("secret");
        assertThat(node().schedulable()).isTrue();
    }

    @Test
    void theRetriesOfOneJobCountOnceOnTheNodeAndEachOnTheJob() {
        raise();
        Job job = start("ada");
        for (int i = 0; i < 4; i++) {
            fail(job, 1, NO_LAUNCH);
            cluster.advance(JobLimits.BACKOFF_MILLIS_MAX);
            cluster.place(job.getUid());
        }
        assertThat(conditions()).isEmpty();
        assertThat(cluster.job(job.getUid()).getStatus().getFailedNodesList())
                .containsExactly(FailedNode.newBuilder()
                        .setNode("n1")
                        .setFailures(4)
                        .setLaunchFailed(true)
                        .build());
    }

    @Test
    void aJobRemembersItsLatestNodes() {
        JobStatus.Builder status = JobStatus.newBuilder();
        IntStream.rangeClosed(0, JobLimits.FAILED_NODES_MAX)
                .forEach(i -> FailedNodes.add(
                        status, Task.newBuilder().setNode("n" + i).build()));
        assertThat(status.getFailedNodesList())
                .hasSize(JobLimits.FAILED_NODES_MAX)
                .first()
                .extracting(FailedNode::getNode)
                .isEqualTo("n1");
    }

    @Test
    void earlyExitsCountOnceForEachUser() {
        raise();
        List.of("ada", "ada", "ada", "bob").forEach(user -> fail(start(user), 1, "exit code 1"));
        assertThat(conditions()).isEmpty();
        fail(start("eve"), 1, "exit code 1");
        assertThat(conditions()).containsExactly("start-failures");
    }

    @Test
    void itOutlastsTheAgentsOwnConditionsAnAgentRestartAndTheSuccessOfAnOlderTask() {
        raise();
        Job older = start("bob");
        failLaunches(3);
        cluster.reportAll(older.getUid(), TaskState.TASK_STATE_SUCCEEDED);
        cluster.run(Commands.register(Commands.hello("n1")
                .setIncarnation("i2")
                .setConditions(NodeConditionList.newBuilder()
                        .addConditions(NodeCondition.newBuilder().setName("mps")))));
        assertThat(conditions()).containsExactly("mps", "start-failures");
    }

    @ParameterizedTest
    @ValueSource(strings = {"success", "late failure", "uncordon", "reboot", "time"})
    void itClears(String by) {
        raise();
        failLaunches(3);
        switch (by) {
            case "success" -> cluster.reportAll(start("bob").getUid(), TaskState.TASK_STATE_SUCCEEDED);
            case "late failure" -> {
                Job job = start("bob");
                cluster.advance(NodeLimits.START_MILLIS + 1);
                fail(job, 127, "exit code 127");
            }
            case "uncordon" -> cluster.run(Commands.uncordon("n1", false));
            case "reboot" ->
                cluster.run(Commands.register(
                        Commands.hello("n1").setBootId("boot-2").setIncarnation("i2")));
            default -> {
                cluster.advance(NodeLimits.START_FAILURES_REMEMBERED_MILLIS - 1);
                cluster.run(Commands.tick());
                assertThat(conditions()).isNotEmpty();
                cluster.advance(1);
                cluster.run(Commands.tick());
            }
        }
        assertThat(conditions()).isEmpty();
        failLaunches(2);
        assertThat(conditions()).as("the count starts again").isEmpty();
    }
}
