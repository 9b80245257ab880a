package io.surestate.scheduler.queue;

/** The backfill reservation for the head of a queue; valid for one pass. */
public interface Reservation {
    /** Returns when the head starts at the latest. */
    long at();

    /** Returns when the job would end if it started now, by the run times on which this reservation relies. */
    long endOf(QueuedJob job, long now);

    /** Returns whether the job can run beyond {@link #at} without delaying the head. */
    boolean spares(QueuedJob job);

    /**
     * Returns an upper bound on the processors of a job that {@link #spares} accepts, or {@link Integer#MAX_VALUE} if
     * none is cheap to compute.
     */
    long spareAtMost();

    /** Accounts for a backfilled job that runs beyond {@link #at}. */
    void spend(QueuedJob job);
}
