package io.surestate.server.subsystem.job;

import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetJobResponseOrBuilder;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskOrBuilder;
import io.surestate.api.v1.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Shows in which stages a job's tasks wait on their nodes. Only the leader knows that, from the heartbeats. */
record StageWaits(Function<String, List<StageWait>> waitsOfNode) {
    /** Whether a task may be waiting in a stage. */
    static boolean concerns(GetJobResponseOrBuilder reply) {
        return reply.getTasksList().stream().anyMatch(StageWaits::mayWait);
    }

    private static boolean mayWait(TaskOrBuilder task) {
        return task.getState() == TaskState.TASK_STATE_ALLOCATED
                || task.getState() == TaskState.TASK_STATE_STOPPING
                || task.getExitState() != TaskState.TASK_STATE_UNSPECIFIED;
    }

    /** Gives each waiting task its stage, and the job the wait of the first unless it has another reason. */
    void addTo(GetJobResponse.Builder reply) {
        Map<String, Map<String, StageWait>> byNode = new HashMap<>();
        for (Task.Builder task : reply.getTasksBuilderList()) {
            StageWait wait = mayWait(task)
                    ? byNode.computeIfAbsent(task.getNode(), this::byAllocation).get(task.getAllocationId())
                    : null;
            if (wait == null) {
                continue;
            }
            task.setStage(wait.getStage());
            if (task.getReason().isEmpty()) {
                task.setReason("waits for " + wait.getMessage());
            }
            if (reply.getPendingReason().isEmpty()) {
                reply.setPendingReason(wait.getMessage() + " on node " + task.getNode());
            }
        }
    }

    private Map<String, StageWait> byAllocation(String node) {
        return waitsOfNode.apply(node).stream()
                .collect(Collectors.toMap(StageWait::getAllocationId, wait -> wait, (first, second) -> first));
    }
}
