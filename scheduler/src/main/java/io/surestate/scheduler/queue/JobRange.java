package io.surestate.scheduler.queue;

import java.util.function.Predicate;

/** Holds the least and the greatest times of some queued jobs, so that a pass can judge them all at once. Immutable. */
public record JobRange(
        long requestedMin,
        long requestedMax,
        long predictedMin,
        long predictedMax,
        long submittedMin,
        long submittedMax) {

    /** This test passes for all jobs. */
    public static final Predicate<JobRange> ALL = range -> true;

    /** This test passes for no job. */
    public static final Predicate<JobRange> NONE = range -> false;

    static JobRange of(QueuedJob job) {
        return new JobRange(
                job.requested(), job.requested(), job.predicted(), job.predicted(), job.submitted(), job.submitted());
    }

    JobRange union(JobRange other) {
        return new JobRange(
                Math.min(requestedMin, other.requestedMin),
                Math.max(requestedMax, other.requestedMax),
                Math.min(predictedMin, other.predictedMin),
                Math.max(predictedMax, other.predictedMax),
                Math.min(submittedMin, other.submittedMin),
                Math.max(submittedMax, other.submittedMax));
    }
}
