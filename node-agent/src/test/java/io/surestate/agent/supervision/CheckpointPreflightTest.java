package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.Tasks;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointPreflightTest {
    @TempDir
    Path root;

    private TaskReport resume(int minCount) {
        DesiredTask.Builder task = Tasks.withCheckpoints(Tasks.shell(1, "true"), 36).toBuilder();
        task.getGroupBuilder().setMinCount(minCount);
        try (RealDriver real = new RealDriver(root)) {
            real.driver().start(task.build());
            real.await(driver -> driver.tasks().get(0).ended());
            return real.report("a-1");
        }
    }

    @Test
    void missingCheckpointFailsTheStartAndCreatesNothing() {
        TaskReport report = resume(0);
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getReason()).contains("checkpoint step 36 is not visible on this node", "7-0/worker/1/36");
        assertThat(report.getPid()).isZero();
        assertThat(root.resolve("checkpoints")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "1/36, 0, SUCCEEDED",
        "1/35, 0, FAILED",
        "1/37, 0, FAILED",
        "0/36, 0, FAILED",
        "0/36, 1, SUCCEEDED",
        "0/37, 1, SUCCEEDED",
        "0/35, 1, FAILED",
        "0/36, 2, FAILED"
    })
    void needsItsOwnStepOrThatOfEnoughElasticPeers(String published, int minCount, String state) throws IOException {
        Path step = Files.createDirectories(root.resolve("checkpoints/7-0/worker/" + published));
        assertThat(resume(minCount).getState().name()).endsWith(state);
        assertThat(step).exists();
    }

    @Test
    void failedStartReportsTheNewestKeptStepsAndPublishesNone() throws IOException {
        for (int step = 40; step < 60; step++) {
            Files.createDirectories(root.resolve("checkpoints/7-0/worker/1/" + step));
        }
        TaskReport report = resume(0);
        assertThat(report.getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report.getKeptStepsList()).hasSize(16).startsWith(44L).endsWith(59L);
        assertThat(report.getCheckpointStep()).isZero();
        assertThat(root.resolve("checkpoints/7-0/worker/1/59")).exists();
    }

    @Test
    void stepThatASlowStartSetsAsideIsNeverPublished() throws IOException {
        for (int step : List.of(35, 36, 37)) {
            Files.createDirectories(root.resolve("checkpoints/7-0/worker/1/" + step));
        }
        List<Runnable> delayed = new ArrayList<>();
        Executor delaysFirst = work -> {
            if (delayed.isEmpty()) {
                delayed.add(work);
            } else {
                work.run();
            }
        };
        try (RealDriver real = new RealDriver(root)) {
            real.restart("two", new ProcessDriver.Workers(delaysFirst, Runnable::run, Runnable::run, Runnable::run));
            real.driver().start(Tasks.withCheckpoints(Tasks.shell(1, "true"), 36));
            real.driver().poll(RealProcesses.nowMillis());
            delayed.get(0).run();
            real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
            assertThat(real.report("a-1").getCheckpointStep()).isEqualTo(36);
            assertThat(real.report("a-1").getKeptStepsList()).containsExactly(35L, 36L);
        }
    }

    @Test
    void aLinkThatLeadsNowhereIsNoStep() {
        try (RealDriver real = new RealDriver(root)) {
            real.driver()
                    .start(Tasks.withCheckpoints(
                            Tasks.shell(1, "cd $SURESTATE_CHECKPOINT_DIR; : >1; ln -s 1 2; ln -s none 3; ln -s 4 4"),
                            0));
            real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);
            assertThat(real.report("a-1").getCheckpointStep()).isEqualTo(2);
            assertThat(real.report("a-1").getKeptStepsList()).containsExactly(1L, 2L);
        }
    }
}
