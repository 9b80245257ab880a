package io.surestate.server.subsystem.job;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.v1.JobSpec;
import io.surestate.server.api.Problems;

/** Refuses a job whose rules for restarts contradict each other. Pure. */
final class RestartAdmission {
    private RestartAdmission() {}

    static void check(JobSpec spec) {
        int after = spec.getCheckpoint().getRollBackAfter();
        int attempts = spec.getRetry().getMaxAttempts();
        Problems.range("checkpoint.rollBackAfter", after, 0, JobLimits.ATTEMPTS_MAX - 2);
        if (!spec.getNoRequeue() && after > 0 && attempts < after + 2) {
            throw Problems.invalid("retry.maxAttempts: " + attempts + " (expected: at least " + (after + 2)
                    + ", so that one is left after checkpoint.rollBackAfter)");
        }
        if (spec.getRegionsCount() > 0 && CheckpointSources.areNamedBy(spec)) {
            throw Problems.invalid(
                    "regions: set (expected: none in a job that names a checkpoint, which stays in its region)");
        }
        if (spec.getNoRequeue()) {
            exclude("retry.maxAttempts above 1", attempts > 1);
            exclude("retry.exitCodes.ignore", spec.getRetry().getExitCodes().getIgnoreCount() > 0);
            exclude("checkpoint.rollBackAfter", after > 0);
            exclude("movable", spec.getMovable());
            exclude("minCount", spec.getGroupsList().stream().anyMatch(GroupSize::elastic));
            exclude("spares", spec.getGroupsList().stream().anyMatch(group -> group.getSpares() > 0));
        }
    }

    private static void exclude(String field, boolean given) {
        if (given) {
            throw Problems.invalid("noRequeue: true (expected: not with " + field + ", by which tasks start again)");
        }
    }
}
