package io.surestate.statemachine.job.failure;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.RetryPolicy;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;

/** Exponential retry backoff for a failed gang. The jitter derives from the log index, so all replicas agree. */
public final class Backoff {
    private static final long FIRST_MILLIS_DEFAULT = 1_000;
    private static final int DOUBLINGS_MAX = 30;
    private static final int SHORTENED_DIVISOR = 4;

    private Backoff() {}

    /** The backoff for a job, given its failures so far. */
    public static long millis(StateTransaction txn, String uid, RetryPolicy retry, JobStatus status) {
        int recent = status.getFailuresSinceCheckpoint();
        return millis(
                retry, recent > 0 ? recent : status.getFailures() + status.getIgnoredFailures(), txn.index(), uid);
    }

    /** Counts a failure of a job with checkpoints or saved state. One that has made progress is in no crash loop, so its backoff begins anew. */
    public static void count(StateTransaction txn, Job job, JobStatus.Builder status) {
        if (txn.hasLevel(FeatureLevels.RESTART_IN_PLACE) && job.getSpec().hasCheckpoint()) {
            status.setFailuresSinceCheckpoint(status.getFailuresSinceCheckpoint() + 1);
        } else if (job.getSpec().hasSavesState()) {
            long interval = job.getSpec().getSavesState().getIntervalMillis();
            boolean saved = interval > 0 && status.getRunFailedMillis() - status.getRunStartedMillis() >= interval;
            status.setFailuresSinceCheckpoint(saved ? 1 : status.getFailuresSinceCheckpoint() + 1);
        }
    }

    /**
     * Doubles with each failure up to the longest; always at least one millisecond.
     *
     * @param index log index of the entry that decides
     */
    public static long millis(RetryPolicy retry, int failures, long index, String uid) {
        long longest = retry.getBackoffMaxMillis() <= 0
                ? JobLimits.BACKOFF_MILLIS_MAX
                : Math.min(retry.getBackoffMaxMillis(), JobLimits.BACKOFF_MILLIS_MAX);
        long first = retry.getBackoffMillis() <= 0 ? FIRST_MILLIS_DEFAULT : Math.min(retry.getBackoffMillis(), longest);
        int doublings = Math.min(Math.max(0, failures - 1), DOUBLINGS_MAX);
        long full = Math.min(first << doublings, longest);
        return full - Long.remainderUnsigned(mixed(index, uid), full / SHORTENED_DIVISOR + 1);
    }

    /** The SplitMix64 finalizer. */
    private static long mixed(long index, String uid) {
        long z = index * 0x9e3779b97f4a7c15L + uid.hashCode();
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
