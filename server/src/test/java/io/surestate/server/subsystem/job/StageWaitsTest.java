package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;

class StageWaitsTest {
    private static StageWait waitOf(String allocation, String stage, String message) {
        return StageWait.newBuilder()
                .setAllocationId(allocation)
                .setStage(stage)
                .setMessage(message)
                .build();
    }

    @Test
    void namesTheStagesOfTasksThatHaveNotStartedOrHaveExited() {
        GetJobResponse.Builder reply = GetJobResponse.newBuilder();
        reply.addTasksBuilder().setNode("n1").setAllocationId("a-1").setState(TaskState.TASK_STATE_RUNNING);
        assertThat(StageWaits.concerns(reply)).isFalse();
        reply.addTasksBuilder().setNode("n1").setAllocationId("a-2").setState(TaskState.TASK_STATE_ALLOCATED);
        reply.addTasksBuilder()
                .setNode("n1")
                .setAllocationId("a-3")
                .setState(TaskState.TASK_STATE_RUNNING)
                .setExitState(TaskState.TASK_STATE_SUCCEEDED);
        assertThat(StageWaits.concerns(reply)).isTrue();

        // The first wait is from a heartbeat before that task's start.
        new StageWaits(node -> List.of(
                        waitOf("a-1", "image", "a pull"),
                        waitOf("a-2", "prolog", "the prolog"),
                        waitOf("a-3", "attach", "the detach hook")))
                .addTo(reply);

        assertThat(reply.getTasksList()).extracting(Task::getStage).containsExactly("", "prolog", "attach");
        assertThat(reply.getPendingReason()).isEqualTo("the prolog on node n1");
    }
}
