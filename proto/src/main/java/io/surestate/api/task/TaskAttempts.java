package io.surestate.api.task;

import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;

/** Chooses the attempt of a task that a reader means who names none. Pure. */
public final class TaskAttempts {

    private TaskAttempts() {}

    /** Returns the newest attempt, or the failed one before it if the newest has not come beyond its backoff. */
    public static int shown(Task task) {
        boolean waited = task.getFailures() > 0
                && task.getStartedMillis() == 0
                && task.getState() != TaskState.TASK_STATE_STARTING
                && task.getState() != TaskState.TASK_STATE_FAILED;
        return task.getAttempt() - (waited ? 1 : 0);
    }
}
