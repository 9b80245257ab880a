package io.surestate.sim.batch;

import io.surestate.scheduler.queue.QueuedJob;
import java.util.List;

/** Decides when the jobs of a replay start, and keeps what they hold. Not thread-safe; times in seconds. */
public interface Dispatcher {
    /** Processors in all, at least 1. */
    int total();

    /** The number of free processors. */
    int free();

    /** Jobs that were submitted and have not started. */
    int pending();

    void submit(QueuedJob job);

    /** Starts jobs, and returns them. */
    List<QueuedJob> pass(long now);

    /** Frees what a job holds. */
    void release(QueuedJob job, long now);

    /** A job has ended after so long, and is released. */
    default void ended(QueuedJob job, long ran) {}

    /** The failure of a replay in which jobs are still pending after the last event. */
    default RuntimeException stuck() {
        return new IllegalStateException(pending() + " jobs do not fit on an empty machine");
    }
}
