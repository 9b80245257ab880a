package io.surestate.statemachine.region;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import java.util.Optional;

/** Since a backup, a job that involves another region may have run in either, and one with noRequeue may have had its one start. It starts nowhere until somebody decides so. */
public final class RestoredJobs {
    private RestoredJobs() {}

    /** The job as the restored cluster stores it; empty if it is neither. */
    public static Optional<Job> inDoubt(Job job, long revision) {
        if (!JobGates.isRouted(job) && !job.hasOrigin() && !job.getSpec().getNoRequeue()) {
            return Optional.empty();
        }
        Job.Builder changed = job.toBuilder().setRevision(revision);
        if (JobGates.isRemote(job)) {
            changed.getStatusBuilder().getRoutingBuilder().clearHistoryId().setRestored(true);
        } else {
            changed.getSpecBuilder().setHeld(true);
        }
        return Optional.of(changed.build());
    }
}
