package io.surestate.agent.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.agent.driver.KnownTask;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.daemon.Hook;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The pooled amounts of one task, from their attach to their detach. Agent thread only. */
final class Attachment {
    enum Phase {
        ATTACHING,
        /** The task waits for its second start. */
        ATTACHED,
        LAUNCHED,
        DETACHING,
        /** A detach has failed, and waits to be repeated. */
        BACKING_OFF,
        DETACHED
    }

    /** Without launch data. */
    final DesiredTask task;

    final Map<FabricPoolType, JsonNode> answers = new EnumMap<>(FabricPoolType.class);

    Phase phase;
    CompletableFuture<Hook.Result> hook = CompletableFuture.completedFuture(Hook.Result.of(""));

    /** How the task ended; counts only if it was never launched. */
    Optional<TaskReport> end = Optional.empty();

    String detachError = "";
    int detachFailures;
    long retryMillis;

    Attachment(DesiredTask task, Phase phase) {
        this.task = KnownTask.withoutLaunchData(task);
        this.phase = phase;
    }

    String id() {
        return task.getAllocation().getId();
    }

    /** The first end counts. */
    void endUnlaunched(TaskState state, String reason) {
        end = end.or(() -> Optional.of(report(state).setReason(reason).build()));
    }

    /** Its state while the driver does not know it. */
    KnownTask unlaunched() {
        TaskState waiting = phase == Phase.ATTACHED ? TaskState.TASK_STATE_PENDING : TaskState.TASK_STATE_ALLOCATED;
        return new KnownTask(task, end.orElseGet(() -> report(waiting).build()));
    }

    private TaskReport.Builder report(TaskState state) {
        return TaskReport.newBuilder()
                .setAllocationId(id())
                .setEpoch(task.getAllocation().getEpoch())
                .setTask(task.getAllocation().getTask())
                .setState(state);
    }
}
