package io.surestate.statemachine.job.failure;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;

/** Resolves what happens to a job's tasks when their node's lease expires. */
public final class LeaseExpiryPolicy {
    private LeaseExpiryPolicy() {}

    /**
     * The requested policy. The default is STOP for jobs with checkpoints, saved state, elastic or independent groups or spares, and KEEP
     * otherwise.
     */
    public static LeaseEnd effective(JobSpec spec) {
        return switch (spec.getOnLeaseEnd()) {
            case LEASE_END_STOP -> LeaseEnd.LEASE_END_STOP;
            case LEASE_END_KEEP -> LeaseEnd.LEASE_END_KEEP;
            default -> goesOn(spec) ? LeaseEnd.LEASE_END_STOP : LeaseEnd.LEASE_END_KEEP;
        };
    }

    private static boolean goesOn(JobSpec spec) {
        return spec.hasCheckpoint()
                || spec.hasSavesState()
                || spec.getGroupsList().stream()
                        .anyMatch(group -> GroupSize.changesWhileRunning(group) || group.getSpares() > 0);
    }
}
