package io.surestate.statemachine.job.failure;

import io.surestate.api.v1.RetryPolicy;
import io.surestate.api.v1.Task;

/** How a task failure affects its gang. Node loss, preemption and migration are not failures. */
public enum FailureClass {
    /** Uses up an attempt. */
    COUNTS,
    /** Retried without using up an attempt. */
    IGNORED,
    /** Trying again would not help. */
    FAILS_JOB,
    /** The node's configuration does not permit the task. */
    DENIED;

    private static final int SIGNALLED = 128;

    public static FailureClass of(RetryPolicy retry, Task failed) {
        return of(retry, failed.getExitCode(), failed.getSignal());
    }

    public static FailureClass of(RetryPolicy retry, int exitCode, int signal) {
        int code = signal != 0 ? SIGNALLED + signal : exitCode;
        if (retry.getExitCodes().getFailJobList().contains(code)) {
            return FAILS_JOB;
        }
        return retry.getExitCodes().getIgnoreList().contains(code) ? IGNORED : COUNTS;
    }
}
