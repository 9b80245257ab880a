package io.surestate.api;

import io.surestate.api.limits.StallLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.StallPolicy;
import java.util.Optional;

/** Says which jobs are watched for stalls, and with which timeouts. Pure. */
public final class StallPolicies {
    private StallPolicies() {}

    /** The job's own, or the one by which its stall is only reported; empty = it is not watched. */
    public static Optional<StallPolicy> of(JobSpec job) {
        if (job.hasStall()) {
            return Optional.of(job.getStall());
        }
        boolean trains = job.getType() != JobType.JOB_TYPE_SERVICE
                && (job.hasCheckpoint()
                        || job.hasSavesState()
                        || job.getGroupsList().stream()
                                .anyMatch(group -> group.getAllDevices()
                                        || group.getResources().getDevicesCount() > 0));
        return trains
                ? Optional.of(withDefaults(StallPolicy.newBuilder()
                        .setTimeoutMillis(StallLimits.REPORT_AFTER_MILLIS)
                        .build()))
                : Optional.empty();
    }

    public static StallPolicy withDefaults(StallPolicy policy) {
        return policy.getStartupTimeoutMillis() != 0
                ? policy
                : policy.toBuilder()
                        .setStartupTimeoutMillis(Math.max(
                                StallLimits.STARTUP_MILLIS_MIN, StallLimits.STARTUP_FACTOR * policy.getTimeoutMillis()))
                        .build();
    }
}
