package io.surestate.statemachine.job;

import io.surestate.api.JobClasses;
import io.surestate.api.Ranges;
import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.state.Backlog;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The rules of job classes that apply checks, since another command could change their outcome. The leader checks the others. */
final class ClassBounds {
    private ClassBounds() {}

    /** Not RESOURCE_EXHAUSTED, which clients retry at once. */
    static Optional<Outcome> submissionRefusal(ClusterState state, Job job) {
        return countRefusal(state, job, Backlog.ofSubmitted(job.getSpec()).jobs());
    }

    /** @param more how many jobs join its classes */
    static Optional<Outcome> countRefusal(ClusterState state, Job job, long more) {
        for (JobClass one : classesOf(state, job)) {
            for (JobClasses.Scope scope : JobClasses.Scope.values()) {
                ClassLimits limits = scope.limits(one);
                if (!limits.hasSubmittedJobs()) {
                    continue;
                }
                String holder = scope.holder(one.getName(), job);
                long after = state.classJobs(holder) + more;
                if (after > limits.getSubmittedJobs()) {
                    return Optional.of(Outcomes.rejected(
                            ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                            "jobs of " + holder + ": " + after + " with this submission (expected: at most "
                                    + limits.getSubmittedJobs() + ", its " + scope.key()
                                    + ".submittedJobs; submit again when some have ended)"));
                }
            }
        }
        return Optional.empty();
    }

    /** @param millis a new time limit; 0 = none */
    static Optional<Outcome> timeLimitRefusal(ClusterState state, Job job, long millis) {
        return classesOf(state, job).stream()
                .filter(one ->
                        one.getMaxTimeLimitMillis() != 0 && (millis == 0 || millis > one.getMaxTimeLimitMillis()))
                .findFirst()
                .map(one -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        "timeLimit: " + (millis == 0 ? "none" : Ranges.describe(millis)) + " (expected: at most "
                                + Ranges.describe(one.getMaxTimeLimitMillis()) + ", the maxTimeLimit of class "
                                + one.getName() + ")"));
    }

    /** Those that it names and that still exist. */
    private static List<JobClass> classesOf(ClusterState state, Job job) {
        Map<String, JobClass> all = state.resources().of(ConfigResource.KindCase.JOBCLASS, JobClass.class);
        return JobClasses.of(job.getSpec()).stream()
                .map(all::get)
                .filter(Objects::nonNull)
                .toList();
    }
}
