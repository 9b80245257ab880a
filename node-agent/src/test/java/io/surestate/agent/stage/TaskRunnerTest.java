package io.surestate.agent.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order of stages, around simulated tasks that run for 100 ms. */
class TaskRunnerTest {
    private static final DesiredTask TASK = Tasks.shell(1, "true");

    private final List<String> calls = new ArrayList<>();
    private final List<DesiredTask> launches = new ArrayList<>();
    private final Stage first = new Stage("first");
    private final Stage second = new Stage("second");
    private final TaskRunner runner = new TaskRunner(
            new SimulatedDriver(task -> {
                launches.add(task);
                return new TaskScript.Run(100, 0, 0);
            }),
            List.of(first, second));

    private final class Stage implements TaskStage {
        private final String name;
        private Preparation preparation = Preparation.READY;
        private boolean releases = true;

        Stage(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public EndCode failureCode() {
            return EndCode.END_CODE_ATTACH_FAILED;
        }

        @Override
        public Preparation prepare(DesiredTask task) {
            calls.add("prepare " + name);
            return preparation;
        }

        @Override
        public DesiredTask contribute(DesiredTask task) {
            return Tasks.withEnv(task, name, "1");
        }

        @Override
        public Release release(KnownTask ended, Peers peers) {
            calls.add("release " + name);
            return releases ? Release.done(ended) : new Release.Waiting("its release");
        }
    }

    private TaskReport report() {
        return runner.tasks().get(0).report();
    }

    @Test
    void preparesInOrderAndReleasesInReverse() {
        runner.start(TASK, any -> true);
        runner.poll(100);
        assertThat(calls).containsExactly("prepare first", "prepare second", "release second", "release first");
        assertThat(launches.get(0).getGroup().getEnvList())
                .extracting(EnvVar::getName)
                .containsExactly("first", "second");
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
    }

    @Test
    void aWaitingStageHoldsBackTheLaterOnesAndIsNamed() {
        first.preparation = new Preparation.Waiting("a pull");
        runner.start(TASK, any -> true);
        assertThat(calls).containsExactly("prepare first");
        assertThat(runner.tasks()).singleElement().matches(KnownTask::waits);
        assertThat(runner.waits())
                .extracting(StageWait::getAllocationId, StageWait::getStage, StageWait::getMessage)
                .containsExactly(tuple("a-1", "first", "a pull"));

        first.preparation = Preparation.READY;
        runner.start(TASK, any -> true);
        assertThat(launches).hasSize(1);
        assertThat(runner.waits()).isEmpty();
    }

    @Test
    void readyStagesLaunchNothingWithoutPermission() {
        runner.start(TASK, any -> false);
        assertThat(launches).isEmpty();
        runner.fence("a-1");
        runner.poll(0);
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_LOST);
    }

    @Test
    void aFailedStageGivesItsCodeOnceTheEarlierOnesAreReleased() {
        second.preparation = new Preparation.Failed("broken");
        first.releases = false;
        runner.start(TASK, any -> true);
        runner.poll(0);
        assertThat(runner.tasks()).noneMatch(KnownTask::ended);

        first.releases = true;
        runner.poll(1);
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
        assertThat(report().getEndCode()).isEqualTo(EndCode.END_CODE_ATTACH_FAILED);
        assertThat(report().getReason()).endsWith("broken");
        assertThat(launches).isEmpty();
    }

    @Test
    void theFinalReportAndForgettingWaitForEveryRelease() {
        second.releases = false;
        runner.start(TASK, any -> true);
        runner.poll(100);
        runner.forget("a-1");
        assertThat(calls).doesNotContain("release first");
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_RUNNING);
        assertThat(report().getExitState()).isEqualTo(TaskState.TASK_STATE_SUCCEEDED);
        assertThat(runner.waits()).extracting(StageWait::getStage).containsExactly("second");

        second.releases = true;
        runner.poll(101);
        runner.poll(102);
        assertThat(calls).containsOnlyOnce("release first");
        runner.forget("a-1");
        assertThat(runner.tasks()).isEmpty();
    }

    @Test
    void aTaskWithAStartErrorPreparesNothing() {
        runner.start(TASK.toBuilder().setStartError("no such secret").build(), any -> true);
        runner.poll(0);
        assertThat(calls).noneMatch(call -> call.startsWith("prepare"));
        assertThat(report().getState()).isEqualTo(TaskState.TASK_STATE_FAILED);
    }
}
