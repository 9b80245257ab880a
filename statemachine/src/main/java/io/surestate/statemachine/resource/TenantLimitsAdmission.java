package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Ranges;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.TenantLimits;
import io.surestate.statemachine.decision.FeatureLevels;

/** Validates the limits of a tenant, and their defaults in the cluster's settings. */
final class TenantLimitsAdmission {
    private TenantLimitsAdmission() {}

    /** @throws InvalidResourceException with the field at fault, which is named below {@code at} */
    static TenantLimits admit(String at, TenantLimits limits) {
        ResourceKind.require(Ranges.problem(
                at + ".maxPendingJobs", limits.getMaxPendingJobs(), 0, SchedulingLimits.PENDING_LIMIT_MAX));
        ResourceKind.require(Ranges.problem(
                at + ".maxPendingTasks", limits.getMaxPendingTasks(), 0, SchedulingLimits.PENDING_LIMIT_MAX));
        ResourceKind.require(
                Ranges.problem(at + ".maxPriority", limits.getMaxPriority(), 0, JobLimits.PRIORITY_ABSOLUTE_MAX));
        duration(at + ".maxTimeLimit", limits.getMaxTimeLimitMillis(), JobLimits.TIME_LIMIT_MILLIS_MAX);
        duration(at + ".defaultTimeLimit", limits.getDefaultTimeLimitMillis(), JobLimits.TIME_LIMIT_MILLIS_MAX);
        duration(at + ".maxStopGrace", limits.getMaxStopGraceMillis(), JobLimits.STOP_GRACE_MILLIS_MAX);
        duration(
                at + ".maxCheckpointGrace",
                limits.getMaxCheckpointGraceMillis(),
                JobLimits.CHECKPOINT_GRACE_MILLIS_MAX);
        return limits.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    /** Returns whether storing the limits needs {@link FeatureLevels#GRACE_LIMITS}. */
    static boolean boundGrace(TenantLimits limits) {
        return limits.hasMaxStopGraceMillis() || limits.hasMaxCheckpointGraceMillis();
    }

    private static void duration(String field, long millis, long max) {
        if (millis != 0) {
            ResourceKind.require(Ranges.durationProblem(field, millis, JobLimits.TIME_LIMIT_MILLIS_MIN, max));
        }
    }
}
