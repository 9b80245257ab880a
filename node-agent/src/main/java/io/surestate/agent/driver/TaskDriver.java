package io.surestate.agent.driver;

import io.surestate.api.v1.DesiredTask;
import java.util.List;

/**
 * Runs task attempts on one node and reports their status. Agent thread only; nothing blocks for long and nothing
 * happens between calls that {@link #poll} does not notice.
 *
 * <p>A task is known from {@link #start} until {@link #forget}. It reports a final state only when its whole process
 * tree is proven empty. Every call may be repeated.
 */
public interface TaskDriver {
    /** Starts it, unless it is known. What keeps it from starting, such as its start error, becomes its final state. */
    void start(DesiredTask task);

    /** False while earlier starts that are still being prepared take too much memory. */
    default boolean acceptsStarts() {
        return true;
    }

    /** The time between signal and kill that this node gives the task. */
    default long graceMillis(DesiredTask task) {
        return task.getGraceMillis();
    }

    /** Takes what may change while a task runs: its time limit and its signals. */
    default void update(DesiredTask task) {}

    /** Asks it to end: signal, grace, kill of the whole tree. Ends as CANCELLED unless it had ended by itself. */
    void stop(String allocationId, long graceMillis);

    /** As {@link #stop}, but first asks it for a checkpoint and waits for that, as far as its job's checkpoint policy says so. */
    default void retire(String allocationId, long graceMillis) {
        stop(allocationId, graceMillis);
    }

    /** Kills the whole tree at once because the lease expired. Ends as LOST unless it had ended by itself. */
    void fence(String allocationId);

    /** Drops an ended task; its output is kept for a while. A task that has not ended stays known. */
    void forget(String allocationId);

    /**
     * Updates the status of all tasks.
     *
     * @param nowMillis on the boot clock
     */
    void poll(long nowMillis);

    /** Every known task, by allocation id. */
    List<KnownTask> tasks();
}
