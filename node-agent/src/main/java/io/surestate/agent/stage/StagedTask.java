package io.surestate.agent.stage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.util.List;
import java.util.Optional;

/** One task's progress through the stages. Agent thread only. */
final class StagedTask {
    private final DesiredTask desired;
    /** Counts only if the driver never gets the task. */
    private Optional<TaskReport> unlaunchedEnd = Optional.empty();
    /** As the stages that are released have left it. */
    private Optional<TaskReport> finalReport = Optional.empty();

    private Optional<StageWait> wait = Optional.empty();

    /** This is the time of the boot clock at which its backoff ends. That begins anew if the agent restarts. */
    private long startMillis = Long.MAX_VALUE;

    private int unreleased;
    private boolean stopped;

    StagedTask(DesiredTask desired, int stages) {
        this.desired = KnownTask.withoutLaunchData(desired);
        this.unreleased = stages;
    }

    DesiredTask desired() {
        return desired;
    }

    /** The first end counts. */
    void endUnlaunched(TaskReport end) {
        unlaunchedEnd = unlaunchedEnd.or(() -> Optional.of(end));
    }

    void stop(TaskReport ifUnlaunched) {
        stopped = true;
        endUnlaunched(ifUnlaunched);
    }

    boolean wasStopped() {
        return stopped;
    }

    /** Its state while the driver does not know it. */
    KnownTask unlaunched() {
        return new KnownTask(
                desired,
                unlaunchedEnd.orElseGet(() -> TaskStates.report(desired, TaskState.TASK_STATE_ALLOCATED)
                        .build()));
    }

    /** After its backoff, prepares the stages in order, up to the first that is not ready. Returns what the driver is to start; empty = it waits. */
    Optional<DesiredTask> prepare(DesiredTask task, List<TaskStage> stages, long nowMillis) {
        wait = Optional.empty();
        startMillis = Math.min(startMillis, nowMillis + task.getBackoffMillis());
        if (task.getBackoffMillis() > 0 && nowMillis < startMillis) {
            waitIn("backoff", "the end of its backoff");
            return Optional.empty();
        }
        if (!task.getStartError().isEmpty()) {
            return Optional.of(task);
        }
        for (TaskStage stage : stages) {
            Preparation preparation = stage.prepare(task);
            if (preparation instanceof Preparation.Waiting waiting) {
                waitIn(stage, waiting.what());
                return Optional.empty();
            } else if (preparation instanceof Preparation.Failed failed) {
                return Optional.of(task.toBuilder()
                        .setStartError(failed.reason())
                        .setStartErrorCode(failed.code().orElseGet(stage::failureCode))
                        .build());
            }
        }
        DesiredTask complete = task;
        for (TaskStage stage : stages) {
            complete = stage.contribute(complete);
        }
        return Optional.of(complete);
    }

    /** Releases the stages in reverse, up to the first that is not done. */
    void release(KnownTask ended, List<TaskStage> stages, Peers peers) {
        wait = Optional.empty();
        while (unreleased > 0) {
            TaskStage stage = stages.get(unreleased - 1);
            Release release = stage.release(amended(ended), peers);
            if (release instanceof Release.Waiting waiting) {
                waitIn(stage, waiting.what());
                return;
            }
            finalReport = Optional.of(((Release.Done) release).report());
            unreleased--;
        }
    }

    private KnownTask amended(KnownTask ended) {
        return finalReport.map(report -> new KnownTask(ended.desired(), report)).orElse(ended);
    }

    boolean isReleased() {
        return unreleased == 0;
    }

    /** The task as the servers may see it: they free its resources on a final report. */
    KnownTask reported(KnownTask actual) {
        if (!actual.ended()) {
            return actual;
        }
        return isReleased() ? amended(actual) : amended(actual).unfinished();
    }

    private void waitIn(TaskStage stage, String what) {
        waitIn(stage.nameWhile(what), what);
    }

    private void waitIn(String stage, String what) {
        wait = Optional.of(StageWait.newBuilder()
                .setAllocationId(desired.getAllocation().getId())
                .setStage(stage)
                .setMessage(TaskStates.cut(what))
                .build());
    }

    Optional<StageWait> waiting() {
        return wait;
    }
}
