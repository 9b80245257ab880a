package io.surestate.api;

import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatusOrBuilder;
import io.surestate.api.v1.NodeWait;

/** Decides how much of a run's work was kept. Apply uses this too. Pure. */
public final class KeptWork {
    private static final long NEVER = Long.MAX_VALUE;

    /** A node that is back reports within this time which of its tasks have ended. */
    private static final long REPORT_MILLIS = 30_000;

    private KeptWork() {}

    /**
     * Returns the timestamp until which the work of a run that ends now was kept.
     *
     * @param status already in the phase that follows the run, or RESTARTING
     */
    public static long untilMillis(JobSpec spec, JobStatusOrBuilder status, long nowMillis) {
        if (status.getPhase() == JobPhase.JOB_PHASE_SUCCEEDED) {
            return nowMillis;
        }
        long failed = failedMillis(status);
        if (spec.hasSavesState()) {
            long started = status.getRunStartedMillis();
            long interval = spec.getSavesState().getIntervalMillis();
            long saved = interval == 0 ? started : failed - Math.max(0, failed - started) % interval;
            return failed == NEVER ? nowMillis : saved;
        }
        // Without declared checkpoints, a job that was cancelled or timed out may have done all that it was for.
        boolean isFinal =
                status.getPhase() == JobPhase.JOB_PHASE_FAILED || status.getPhase() == JobPhase.JOB_PHASE_CANCELLED;
        return isFinal && failed == NEVER && !spec.hasCheckpoint()
                ? nowMillis
                : status.getCheckpoint().getCommittedMillis();
    }

    /** A run has failed with a node for which it still waits, or which came back without its tasks. */
    private static long failedMillis(JobStatusOrBuilder status) {
        long failed = status.getRunFailedMillis() == 0 ? NEVER : status.getRunFailedMillis();
        return status.getNodeWaitsList().stream()
                .filter(wait -> wait.getUntilMillis() == 0 || wait.getUntilMillis() >= failed - REPORT_MILLIS)
                .mapToLong(NodeWait::getSinceMillis)
                .reduce(failed, Math::min);
    }
}
