package io.surestate.agent.launch;

import io.surestate.api.v1.DesiredTask;

/**
 * This node's bounds on the time between SIGTERM and SIGKILL.
 *
 * @param defaultMillis the least that a job without a grace of its own gets
 * @param maxMillis the most that any job gets
 */
public record StopGrace(long defaultMillis, long maxMillis) {
    /** When the task is stopped. */
    public long millisFor(DesiredTask task) {
        return Math.min(
                maxMillis,
                task.getGraceExplicit() ? task.getGraceMillis() : Math.max(task.getGraceMillis(), defaultMillis));
    }

    /** For what a program that ended by itself left running. */
    public long leftoverMillis() {
        return Math.min(maxMillis, defaultMillis);
    }
}
