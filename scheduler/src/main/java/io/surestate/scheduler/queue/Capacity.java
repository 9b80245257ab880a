package io.surestate.scheduler.queue;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * The resources that a queue schedules on: a processor count ({@link ProcessorCapacity}) or a cluster with topology. Not
 * thread-safe.
 */
public interface Capacity {
    /**
     * Looks for room for the job, and returns whether there is any. If so, the capacity may already hold it for the
     * job, and the caller must call {@link #take} next.
     */
    boolean tryPlace(QueuedJob job);

    /** Starts a job that fits. */
    void take(QueuedJob job, long now);

    /**
     * Computes a blocked job's earliest start and the capacity that is left over then. If the result is empty, the job
     * is passed over.
     *
     * @param tentative whether to rely on predicted run times. The head then keeps all that is free, and lends it only
     *     to jobs that are predicted to end before its start
     */
    Optional<Reservation> reserve(QueuedJob head, long now, boolean tentative);

    /**
     * Returns a test for the jobs that were added to the queue with this group. It passes only if offering any job in the range, now or later in the pass, would have
     * no effect. The queue then does not offer them.
     */
    default Predicate<JobRange> skipped(Object group) {
        return JobRange.NONE;
    }

    /**
     * Returns whether further jobs may get a reservation, because they share no node with those that have one. A capacity that says so
     * must {@linkplain Reservation#ENFORCED_BY_CAPACITY enforce} its reservations itself.
     */
    default boolean hasPartWithoutHead() {
        return false;
    }

    /** Returns whether the job can only backfill, because all its nodes are in parts that have a head. */
    default boolean awaitsBackfill(QueuedJob job) {
        return false;
    }

    /** Notes that the pass now offers the jobs behind the heads. */
    default void beginBackfill() {}

    /** Returns false to end the pass. */
    default boolean acceptsMore() {
        return true;
    }
}
