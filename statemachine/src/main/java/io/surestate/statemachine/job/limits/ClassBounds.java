package io.surestate.statemachine.job.limits;

import io.surestate.api.JobClasses;
import io.surestate.api.Ranges;
import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.JobClassLookup;
import io.surestate.statemachine.state.value.Backlog;
import java.util.Optional;

/** Checks during apply those rules of job classes whose outcome another command could change. The leader checks the others. */
public final class ClassBounds {
    private ClassBounds() {}

    /** Refuses a submission that exceeds a limit on submitted jobs. The code is not RESOURCE_EXHAUSTED, which clients retry at once. */
    static Optional<Outcome> submissionRefusal(ClusterState state, Job job) {
        return countRefusal(state, job, Backlog.ofSubmitted(job.getSpec()).jobs());
    }

    /** Returns a refusal if the job's classes cannot take {@code more} further jobs. */
    public static Optional<Outcome> countRefusal(ClusterState state, Job job, long more) {
        return JobClassLookup.of(state, job.getSpec()).stream()
                .flatMap(one -> countRefusal(state, job, one, more).stream())
                .findFirst();
    }

    public static Optional<Outcome> countRefusal(ClusterState state, Job job, JobClass one, long more) {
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
        return Optional.empty();
    }

    /** Returns a refusal if a class of the job forbids this new time limit, where 0 means none. */
    public static Optional<Outcome> timeLimitRefusal(ClusterState state, Job job, long millis) {
        return JobClassLookup.of(state, job.getSpec()).stream()
                .filter(one ->
                        one.getMaxTimeLimitMillis() != 0 && (millis == 0 || millis > one.getMaxTimeLimitMillis()))
                .findFirst()
                .map(one -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        "timeLimit: " + (millis == 0 ? "none" : Ranges.describe(millis)) + " (expected: at most "
                                + Ranges.describe(one.getMaxTimeLimitMillis()) + ", the maxTimeLimit of class "
                                + one.getName() + ")"));
    }
}
