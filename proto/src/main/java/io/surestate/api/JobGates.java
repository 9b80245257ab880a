package io.surestate.api;

import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import java.util.Optional;

/** The conditions under which no scheduler may place a pending job, and how a job involves other regions. */
public final class JobGates {
    private JobGates() {}

    /** Whether the job is pending and may be placed, apart from a retry's backoff. */
    public static boolean isSchedulable(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                && !job.getStatus().hasArray()
                && !isGated(job);
    }

    /** Whether the job or one of its tasks has an earlier attempt. */
    public static boolean hasRestarted(Job job) {
        return job.getStatus().getAttempt() > 1 || job.getStatus().getTaskRestarts() > 0;
    }

    /** Whether the job {@link #isWaiting waits}, or is not this region's to place. */
    public static boolean isGated(Job job) {
        return isWaiting(job)
                || isRemote(job)
                || (isRouted(job) && job.getStatus().getRouting().getRegion().isEmpty());
    }

    /** Whether a region is chosen for the job. For an array, one is chosen for each element. */
    public static boolean isRouted(Job job) {
        return job.getSpec().getRegionsCount() > 0 && !job.getStatus().hasArray();
    }

    /** Whether the job was sent to another region. Its tasks here stay pending, and its phase follows that of its copy. */
    public static boolean isRemote(Job job) {
        return !job.getStatus().getRouting().getDispatchId().isEmpty();
    }

    /** Whether the job was sent to this peer. */
    public static boolean isSentTo(Job job, String region) {
        return isRemote(job) && job.getStatus().getRouting().getRegion().equals(region);
    }

    /** Whether this peer sent the job. */
    public static boolean isSentBy(Job job, String region) {
        return job.hasOrigin() && job.getOrigin().getRegion().equals(region);
    }

    /** The job's place in its array, which may be in the region that sent it. */
    public static Optional<ArrayElement> element(Job job) {
        if (job.hasElement()) {
            return Optional.of(job.getElement());
        }
        return job.getOrigin().hasElement() ? Optional.of(job.getOrigin().getElement()) : Optional.empty();
    }

    /** Whether the job is pending and has never had resources, so that another region could still run it. */
    public static boolean hasNeverStarted(Job job) {
        JobStatus status = job.getStatus();
        return status.getPhase() == JobPhase.JOB_PHASE_PENDING
                && status.getAttempt() == 1
                && status.getAllocatedMillis() == 0
                && status.getStartedMillis() == 0;
    }

    /** Whether the job waits for {@link #hasOwnGate something of its own}, or for a place in its array. */
    public static boolean isWaiting(Job job) {
        return hasOwnGate(job) || job.getStatus().getThrottled();
    }

    /** Whether the job is held, or waits for its start time or its dependencies. */
    public static boolean hasOwnGate(Job job) {
        return job.getSpec().getHeld() || job.getStatus().getDeferred() || hasOpenDependencies(job);
    }

    static boolean hasOpenDependencies(Job job) {
        Dependencies open = job.getStatus().getWaitingFor();
        // afterCorresponding gates the elements, not their array.
        return open.getAfterCount() + open.getAfterOkCount() + open.getAfterAnyCount() + open.getAfterNotOkCount() > 0;
    }

    /** The gang is being stopped, for whatever reason. */
    public static boolean isStopping(JobPhase phase) {
        return phase == JobPhase.JOB_PHASE_RESTARTING
                || phase == JobPhase.JOB_PHASE_FAILING
                || phase == JobPhase.JOB_PHASE_CANCELLING;
    }
}
