package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Ranges;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.TenantLimits;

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
        timeLimit(at + ".maxTimeLimit", limits.getMaxTimeLimitMillis());
        timeLimit(at + ".defaultTimeLimit", limits.getDefaultTimeLimitMillis());
        return limits.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private static void timeLimit(String field, long millis) {
        if (millis != 0) {
            ResourceKind.require(Ranges.durationProblem(
                    field, millis, JobLimits.TIME_LIMIT_MILLIS_MIN, JobLimits.TIME_LIMIT_MILLIS_MAX));
        }
    }
}
