package io.surestate.sim.batch;

import io.surestate.scheduler.queue.QueuedJob;
import java.util.List;

/** Decides when the jobs of a replay start, and keeps what they hold. Not thread-safe; times in seconds. */
public interface Dispatcher {
    /** The result of a pass. The preempted jobs are released, and wait again. */
    record Pass(List<QueuedJob> preempted, List<QueuedJob> started) {}

    /** Processors in all, at least 1. */
    int total();

    /** The number of free processors. */
    int free();

    /** Returns the number of jobs that wait. */
    int pending();

    void submit(QueuedJob job);

    /** Decides which jobs start, and which are preempted. */
    Pass pass(long now);

    /** Returns the time at which it wants a pass even if no job arrives or ends. */
    default long wakeAt() {
        return Long.MAX_VALUE;
    }

    /** Returns for how long a job that was preempted runs before it makes progress again. */
    default long restartSeconds() {
        return 0;
    }

    /** Frees what a job holds. */
    void release(QueuedJob job, long now);

    /** Takes a preempted job out of the queue, since it had no work left. */
    default void withdraw(QueuedJob job) {}

    /** A job has ended after so long, and is released. */
    default void ended(QueuedJob job, long ran) {}

    /** The failure of a replay in which jobs are still pending after the last event, or make no progress. */
    default RuntimeException stuck() {
        return new IllegalStateException(pending() + " jobs do not fit on an empty machine");
    }
}
