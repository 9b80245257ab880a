package io.surestate.agent.stage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Heartbeat;
import java.io.IOException;
import java.util.List;

/**
 * One thing that a task needs before its start and gives back after its end, such as an image or a prolog. Stages prepare in
 * list order and release in reverse. Agent thread only, except for {@link #prestart}; nothing else blocks.
 */
public interface TaskStage {
    /** What users see while a task waits here: one lower-case word. */
    String name();

    /** Returns what users see while a task waits here for this, as a {@link Preparation} or a {@link Release} has named it. */
    default String nameWhile(String awaited) {
        return name();
    }

    /** The code of a task that this stage keeps from starting. */
    EndCode failureCode();

    /**
     * Takes up what the previous agent process left, and deletes what belongs to no task. May block.
     *
     * @param launched the tasks that the driver has recovered
     * @return the tasks that this stage has a journal of, and must release
     */
    default List<RecoveredTask> recover(List<KnownTask> launched) throws IOException {
        return List.of();
    }

    /** Takes the node's newest desired state. */
    default void follow(DesiredState desired) {}

    /** Collects the results of background work, at this time of the boot clock. */
    default void poll(long nowMillis) {}

    /** Begins or continues the work for a task. Repeated until all stages are ready in one round, and only under a valid lease. */
    default Preparation prepare(DesiredTask task) {
        return Preparation.READY;
    }

    /** Returns the prepared task with this stage's variables. */
    default DesiredTask contribute(DesiredTask task) {
        return task;
    }

    /**
     * Does what needs the task's directory or cgroup, just before its program starts. Runs on a worker thread and may block, so
     * the task may have been stopped and released in the meantime.
     *
     * @throws IOException if the task must not start
     */
    default void prestart(Launch launch) throws IOException {}

    /** Adds what the leader is to know of this stage. */
    default void report(Heartbeat.Builder heartbeat) {}

    /** Whether a task that the servers want stopped is to run on for now. Asked on every poll until no stage says so. */
    default boolean delaysStop(DesiredTask task) {
        return false;
    }

    /** Gives back what an ended task has; its final report waits for that. Repeated until done, also for tasks that never got here. */
    default Release release(KnownTask ended, Peers peers) {
        return Release.done(ended);
    }

    /** Deletes the journal of a released task, whose end the servers have recorded. */
    default void forget(String allocationId) {}
}
