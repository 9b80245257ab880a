package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the times that jobs record for sacct. */
class AccountingTimesTest {
    private static final long WALL = 1_800_000_000_000L;

    private final TestCluster cluster = TestCluster.with("n1", "n2");

    @AfterEach
    void close() {
        cluster.close();
    }

    private String start(int level) {
        cluster.run(Commands.raiseLevel(level));
        cluster.advance(1_000);
        cluster.setWall(WALL);
        JobSpec.Builder spec = Commands.gang(1).toBuilder();
        spec.getRetryBuilder().setMaxAttempts(2);
        String uid = cluster.start("train", spec.build()).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        return uid;
    }

    /** Each run takes 60 s of cluster time. A task that was measured for longer has run on while no server led. */
    @ParameterizedTest
    @CsvSource({
        "11, 60, 0, 0",
        "11, 61, 0, 0",
        "11, 3660, 0, 3600",
        "11, 3660, 55, 3600",
        "11, -3540, 60, -3600",
        "11, 660, 660, 0",
        "11, 4260, 660, 3600",
        "10, 3660, 0, 0"
    })
    void aRunRecordsTheStepsOfTheWallClock(int level, long byWall, long measured, long step) {
        String uid = start(level);
        cluster.advance(60_000);
        cluster.setWall(WALL + 1_000 * byWall);
        cluster.reportAll(
                uid,
                TaskState.TASK_STATE_SUCCEEDED,
                report -> report.getUsageBuilder().setMeasuredMillis(1_000 * measured));

        assertThat(cluster.finished(uid).getStatus().getClockStepMillis()).isEqualTo(1_000 * step);
    }

    @Test
    void aStepBelongsToTheRunInWhichItHappened() {
        String uid = start(FeatureLevels.ACCOUNTING_TIMES);
        cluster.setWall(WALL + 3_600_000);
        cluster.reportAll(uid, TaskState.TASK_STATE_FAILED);
        cluster.run(Commands.cancel("train"));

        assertThat(cluster.events(uid))
                .filteredOn(event -> event.getClockStepMillis() != 0)
                .extracting(JobEvent::getKind, JobEvent::getClockStepMillis)
                .containsExactly(tuple(JobEventKind.JOB_EVENT_KIND_RESTARTING, 3_600_000L));
        assertThat(cluster.finished(uid).getStatus().getClockStepMillis()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"11, 16", "10, 0"})
    void anArrayRecordsItsLastCancellations(int level, int recorded) {
        cluster.run(Commands.raiseLevel(level));
        JobSpec.Builder spec = Commands.gang(1).toBuilder();
        spec.getArrayBuilder().setIndices("0-29").setMaxRunning(1);
        String uid = cluster.submit("sweep", spec.build()).getUid();
        for (int index = 10; index < 30; index++) {
            cluster.setWall(WALL + 10_000L * index);
            cluster.run(Commands.cancel("sweep_" + index));
        }

        assertThat(cluster.job(uid).getStatus().getArray().getCancellationsList())
                .map(one -> one.getIndices() + " at " + (one.getTimeMillis() - WALL) / 10_000)
                .containsExactlyElementsOf(IntStream.range(30 - recorded, 30)
                        .mapToObj(index -> index + " at " + index)
                        .toList());
    }
}
