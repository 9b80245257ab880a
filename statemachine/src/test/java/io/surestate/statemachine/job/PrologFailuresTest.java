package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import org.junit.jupiter.api.Test;

class PrologFailuresTest {
    private static String failProlog(TestCluster cluster, int level) {
        cluster.run(Commands.raiseLevel(level));
        String uid = cluster.start("train", Commands.gang(1)).getUid();
        cluster.report(
                cluster.task(uid, 0),
                TaskState.TASK_STATE_LOST,
                report -> report.setProlog(PrologResult.PROLOG_RESULT_FAILED).setReason("no such user"));
        return uid;
    }

    @Test
    void aFailedPrologIsNoLostNodeAndUsesNoAttempt() {
        try (TestCluster cluster = TestCluster.with("n1", "n2")) {
            String uid = failProlog(cluster, FeatureLevels.NODE_HEALTH);
            JobStatus status = cluster.job(uid).getStatus();
            assertThat(status.getReason()).isEqualTo("task worker/0 did not start: prolog failed: no such user");
            assertThat(status.getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
            assertThat(status.getNotBeforeMillis()).isZero();
            assertThat(status.getNodeLosses()).isZero();
            assertThat(status.getFailures()).isZero();
            assertThat(status.getIgnoredFailures()).isOne();
            assertThat(cluster.events(uid))
                    .noneMatch(event -> event.getKind() == JobEventKind.JOB_EVENT_KIND_NODE_LOST)
                    .filteredOn(event -> event.getKind() == JobEventKind.JOB_EVENT_KIND_TASK_FAILED)
                    .extracting(JobEvent::getMessage)
                    .containsExactly("prolog failed: no such user");
        }
    }

    @Test
    void belowTheLevelTheResultOfThePrologIsIgnored() {
        try (TestCluster cluster = TestCluster.with("n1", "n2")) {
            JobStatus status = cluster.job(failProlog(cluster, FeatureLevels.NODE_HEALTH - 1))
                    .getStatus();
            assertThat(status.getReason()).isEqualTo("task worker/0 lost: no such user");
            assertThat(status.getNodeLosses()).isOne();
            assertThat(status.getIgnoredFailures()).isZero();
        }
    }
}
