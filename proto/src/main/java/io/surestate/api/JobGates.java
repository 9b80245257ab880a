package io.surestate.api;

import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;

/** The conditions under which no scheduler may place a pending job. */
public final class JobGates {
    private JobGates() {}

    /** Whether the job is pending and may be placed, apart from a retry's backoff. */
    public static boolean isSchedulable(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                && !job.getStatus().hasArray()
                && !isGated(job);
    }

    /** Whether the job is held, or waits for its start time or its dependencies. */
    public static boolean isGated(Job job) {
        Dependencies open = job.getStatus().getWaitingFor();
        // afterCorresponding gates the elements, not their array.
        int dependencies =
                open.getAfterCount() + open.getAfterOkCount() + open.getAfterAnyCount() + open.getAfterNotOkCount();
        return job.getSpec().getHeld() || job.getStatus().getDeferred() || dependencies > 0;
    }

    /** The gang is being stopped, for whatever reason. */
    public static boolean isStopping(JobPhase phase) {
        return phase == JobPhase.JOB_PHASE_RESTARTING
                || phase == JobPhase.JOB_PHASE_FAILING
                || phase == JobPhase.JOB_PHASE_CANCELLING;
    }
}
