package io.surestate.statemachine.job;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatusOrBuilder;
import io.surestate.api.v1.RetryPolicy;
import io.surestate.statemachine.job.failure.FailureClass;

/** Whether a job gets another attempt after a failed one, or why it does not. The texts are stored, so they must not change. */
enum RetryDecision {
    RETRY(""),
    DENIED_BY_NODE("not retried"),
    FATAL_EXIT_CODE("its exit code ends the job"),
    NO_ATTEMPT_LEFT("no attempt is left"),
    TOO_MANY_IGNORED_FAILURES("too many failures that were ignored"),
    TOO_MANY_NODE_LOSSES("too many losses"),
    NO_ROOM("no node can hold its data sets"),
    BELOW_MINIMUM("no attempt is left, and its group is below its minimum without it"),
    TOO_MANY_TASK_RESTARTS("too many restarts of single tasks"),
    NO_REQUEUE("noRequeue forbids another start"),
    ARRAY_HAS_SUCCEEDED("another element has succeeded");

    private final String text;

    RetryDecision(String text) {
        this.text = text;
    }

    /** @param counted the job's status, which already counts the failure */
    static RetryDecision afterFailure(FailureClass failure, RetryPolicy retry, JobStatusOrBuilder counted) {
        return switch (failure) {
            case DENIED -> DENIED_BY_NODE;
            case FAILS_JOB -> FATAL_EXIT_CODE;
            case IGNORED -> afterIgnoredFailures(counted.getIgnoredFailures());
            case COUNTS -> counted.getFailures() < Math.max(1, retry.getMaxAttempts()) ? RETRY : NO_ATTEMPT_LEFT;
        };
    }

    static RetryDecision afterIgnoredFailures(int count) {
        return count <= JobLimits.IGNORED_FAILURES_MAX ? RETRY : TOO_MANY_IGNORED_FAILURES;
    }

    static RetryDecision afterNodeLosses(int count) {
        return count <= JobLimits.NODE_LOSSES_MAX ? RETRY : TOO_MANY_NODE_LOSSES;
    }

    /** Turns a retry into a refusal if the job forbids a second start. Only a cluster at that feature level admits such a job. */
    RetryDecision within(JobSpec spec) {
        return retries() && spec.getNoRequeue() ? NO_REQUEUE : this;
    }

    boolean retries() {
        return this == RETRY;
    }

    JobTransition transition() {
        return retries() ? JobTransition.RETRY : JobTransition.GIVE_UP;
    }

    /** Returns the job's reason: the cause of the failure, followed by why there is no retry. */
    String reason(String cause) {
        return retries() ? cause : cause + "; " + text;
    }
}
