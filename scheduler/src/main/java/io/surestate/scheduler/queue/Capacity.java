package io.surestate.scheduler.queue;

import java.util.Optional;

/**
 * The resources that a queue schedules on: a processor count ({@link ProcessorCapacity}) or a cluster with topology. Not
 * thread-safe.
 */
public interface Capacity {
    /** Whether the job could start now. If so, it is taken next. */
    boolean tryPlace(QueuedJob job);

    /** No job of more processors fits now; {@link Integer#MAX_VALUE} where that is not cheap to know. */
    int freeAtMost();

    /** Starts a job that fits. */
    void take(QueuedJob job, long now);

    /**
     * Computes a blocked job's earliest start and the capacity left over then; empty = the job is passed over.
     *
     * @param tentative count on predicted run times. The head then keeps all that is free and lends it only to jobs that
     *     are predicted to end before its start
     */
    Optional<Reservation> reserve(QueuedJob head, long now, boolean tentative);

    /** False ends the pass. */
    default boolean acceptsMore() {
        return true;
    }
}
