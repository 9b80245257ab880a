package io.surestate.statemachine.job.limits;

import io.surestate.api.Ranges;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TenantLimits;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.JobClassLookup;
import io.surestate.statemachine.state.value.Backlog;
import java.util.Optional;
import java.util.stream.LongStream;

/** Applies a tenant's limits to a job that is submitted or changed. Other live jobs are never affected. */
public final class SubmissionLimits {
    private SubmissionLimits() {}

    /** The job with its tenant's default time limit, if it states none. The leader does this before it proposes. */
    public static Job withDefaults(ClusterState state, Job job) {
        TenantLimits limits = state.policy().limits(job.getTenant());
        long millis = LongStream.of(limits.getDefaultTimeLimitMillis(), limits.getMaxTimeLimitMillis())
                .filter(limit -> limit > 0)
                .min()
                .orElse(0);
        return job.getSpec().getTimeLimitMillis() != 0 || millis == 0
                ? job
                : job.toBuilder()
                        .setSpec(job.getSpec().toBuilder().setTimeLimitMillis(millis))
                        .build();
    }

    /** The rejection of a job that exceeds a limit of its tenant, or the number of jobs that its classes allow. Limits can be stored only from {@link FeatureLevels#TENANT_LIMITS}. */
    public static Optional<Outcome> refusal(ClusterState state, Job job) {
        return tenantRefusal(state, job).or(() -> ClassBounds.submissionRefusal(state, job));
    }

    /** Returns whether the job's partition allows so many further submitted jobs. */
    public static boolean partitionHasRoom(ClusterState state, Job job, long jobs) {
        return JobClassLookup.of(state, job.getSpec()).stream()
                .allMatch(one -> one.getQos()
                        || ClassBounds.countRefusal(state, job, one, jobs).isEmpty());
    }

    /** Returns whether the job's classes allow it to be submitted, with all its elements. */
    public static boolean hasRoom(ClusterState state, Job job) {
        return ClassBounds.submissionRefusal(state, job).isEmpty();
    }

    private static Optional<Outcome> tenantRefusal(ClusterState state, Job job) {
        TenantLimits limits = state.policy().limits(job.getTenant());
        if (limits.getSerializedSize() == 0) {
            return Optional.empty();
        }
        JobSpec spec = job.getSpec();
        Optional<Outcome> tooHigh = priorityRefusal(limits, job, spec.getPriority())
                .or(() -> timeLimitRefusal(limits, job, spec.getTimeLimitMillis()));
        if (tooHigh.isPresent()) {
            return tooHigh;
        }
        Backlog after =
                state.backlogs().getOrDefault(job.getTenant(), Backlog.NONE).plus(Backlog.ofSubmitted(spec));
        if (limits.hasMaxPendingJobs() && after.jobs() > limits.getMaxPendingJobs()) {
            return full(job, "pending jobs", after.jobs(), limits.getMaxPendingJobs(), "maxPendingJobs");
        }
        return limits.hasMaxPendingTasks() && after.tasks() > limits.getMaxPendingTasks()
                ? full(job, "pending tasks", after.tasks(), limits.getMaxPendingTasks(), "maxPendingTasks")
                : Optional.empty();
    }

    public static Optional<Outcome> priorityRefusal(TenantLimits limits, Job job, int asked) {
        return limits.hasMaxPriority() && asked > limits.getMaxPriority()
                ? invalid(job, "priority", asked + "", limits.getMaxPriority() + "", "maxPriority")
                : Optional.empty();
    }

    public static Optional<Outcome> timeLimitRefusal(TenantLimits limits, Job job, long asked) {
        long longest = limits.getMaxTimeLimitMillis();
        return longest != 0 && (asked == 0 || asked > longest)
                ? invalid(
                        job,
                        "timeLimit",
                        asked == 0 ? "none" : Ranges.describe(asked),
                        Ranges.describe(longest),
                        "maxTimeLimit")
                : Optional.empty();
    }

    private static Optional<Outcome> invalid(Job job, String field, String value, String most, String limit) {
        return Optional.of(Outcomes.rejected(
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                field + ": " + value + " (expected: " + atMost(job, most, limit) + ")"));
    }

    /** Not RESOURCE_EXHAUSTED, which clients retry at once although the queue may not move for hours. */
    private static Optional<Outcome> full(Job job, String what, long count, int most, String limit) {
        return Optional.of(Outcomes.rejected(
                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                what + ": " + count + " with this submission (expected: " + atMost(job, most + "", limit)
                        + "; submit again when some have started)"));
    }

    private static String atMost(Job job, String most, String limit) {
        return "at most " + most + ", the " + limit + " of tenant " + job.getTenant();
    }
}
