package io.surestate.scheduler.queue;

/** Decides which jobs may start ahead of the head of a queue; valid for one pass. */
public interface Reservation {
    /** This admits every job, for a capacity whose {@link Capacity#tryPlace} itself keeps jobs off what is reserved. */
    Reservation ENFORCED_BY_CAPACITY = (job, now, mayOutlast) -> true;

    /**
     * Returns whether the job may start now if it fits.
     *
     * @param mayOutlast whether a job may keep running after the head has started
     */
    boolean admits(QueuedJob job, long now, boolean mayOutlast);

    /** Returns false only if none of these jobs can start now. */
    default boolean admitsAny(WaitingSizes waiting, long now, boolean mayOutlast) {
        return true;
    }

    /** Accounts for a job that it has admitted, and that starts. */
    default void started(QueuedJob job, long now) {}
}
