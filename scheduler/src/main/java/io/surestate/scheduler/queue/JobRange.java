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

    /** Returns whether a job with this time limit and this time of submission can be among them. */
    public boolean mayHave(long requested, long submitted) {
        return requestedMin <= requested
                && requested <= requestedMax
                && submittedMin <= submitted
                && submitted <= submittedMax;
    }

    JobRange union(JobRange one, JobRange other) {
        return new JobRange(
                Math.min(requestedMin, Math.min(one.requestedMin, other.requestedMin)),
                Math.max(requestedMax, Math.max(one.requestedMax, other.requestedMax)),
                Math.min(predictedMin, Math.min(one.predictedMin, other.predictedMin)),
                Math.max(predictedMax, Math.max(one.predictedMax, other.predictedMax)),
                Math.min(submittedMin, Math.min(one.submittedMin, other.submittedMin)),
                Math.max(submittedMax, Math.max(one.submittedMax, other.submittedMax)));
    }
}
