package io.surestate.scheduler.queue;

import java.util.function.Predicate;

/** Receives the jobs of {@link JobQueue#offer}. */
public interface QueueVisitor {
    /** Returns a test for the jobs of a group at one priority. It passes if none of those in the range needs to be offered. */
    Predicate<JobRange> skipped(Object group, int priority);

    /** Returns whether it has taken the job. */
    boolean take(QueuedJob job);

    /** Returns false to end the visit. */
    boolean acceptsMore();
}
