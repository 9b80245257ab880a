package io.surestate.statemachine.job.change;

import io.surestate.api.JobGates;
import io.surestate.api.Ranges;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TenantLimits;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.limits.ClassBounds;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import java.util.Optional;

/** Changes the time limit of a waiting or running job, if the command names one. */
record TimeLimitUpdate(StateTransaction txn, AmendJob command) {
    /** Returns why the job's tenant, class, deadline or agents do not allow the new limit. */
    Optional<Outcome> refusal(Job job, TenantLimits limits) {
        if (!command.hasTimeLimitMillis()) {
            return Optional.empty();
        }
        return SubmissionLimits.timeLimitRefusal(limits, job, command.getTimeLimitMillis())
                .or(() -> command.getMayExtend()
                        ? Optional.empty()
                        : ClassBounds.timeLimitRefusal(txn.state(), job, command.getTimeLimitMillis()))
                .or(() -> stateRefusal(job));
    }

    /** Sets the limit, and returns the text for the job's event if it has changed. */
    Optional<String> applyTo(JobEdit edit, Job job) {
        if (!changes(job)) {
            return Optional.empty();
        }
        setTimeLimit(edit, job, command.getTimeLimitMillis());
        return Optional.of("timeLimit " + describe(job.getSpec().getTimeLimitMillis()) + " to "
                + describe(command.getTimeLimitMillis()));
    }

    private Optional<Outcome> stateRefusal(Job job) {
        if (isForbiddenExtension(job)) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                    "timeLimit",
                    describe(command.getTimeLimitMillis()),
                    "at most " + describe(job.getSpec().getTimeLimitMillis())
                            + "; only an admin can extend a job that has started"));
        }
        if (missesDeadline(job) || anElementMissesDeadline(job)) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "timeLimit",
                    describe(command.getTimeLimitMillis()),
                    "one that ends before the job's deadline"));
        }
        return LiveJobs.members(txn, job).stream()
                .filter(one -> one.getSpec().hasTimeLimitSignal() && changes(one))
                .flatMap(one -> OldAgents.refusal(txn, one, "move its timeLimitSignal").stream())
                .findFirst();
    }

    private boolean missesDeadline(Job job) {
        Job.Builder changed = job.toBuilder();
        changed.getSpecBuilder().setTimeLimitMillis(command.getTimeLimitMillis());
        return JobTimers.of(changed.build(), txn.state().meta()).deadline() <= txn.timeMillis();
    }

    /** An array whose elements have all become jobs has no deadline of its own. */
    private boolean anElementMissesDeadline(Job job) {
        return txn.hasLevel(FeatureLevels.CHANGES_REACH_ALL_ELEMENTS)
                && LiveJobs.members(txn, job).stream().anyMatch(one -> changes(one) && missesDeadline(one));
    }

    /** Backfill let a placed job start because of its limit, so users must not be able to undo that promise. */
    private boolean isForbiddenExtension(Job job) {
        boolean placed =
                isRunning(job) || !txn.state().nominatedFor(job.getUid()).isEmpty();
        return isLonger(job, command.getTimeLimitMillis()) && placed && !command.getMayExtend();
    }

    private static boolean isLonger(Job job, long millis) {
        long before = job.getSpec().getTimeLimitMillis();
        return before != 0 && (millis == 0 || millis > before);
    }

    private static boolean isRunning(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !job.getStatus().hasArray();
    }

    private boolean changes(Job job) {
        return command.hasTimeLimitMillis()
                && command.getTimeLimitMillis() != job.getSpec().getTimeLimitMillis()
                && !isForbiddenExtension(job);
    }

    private void setTimeLimit(JobEdit edit, Job job, long millis) {
        edit.job().getSpecBuilder().setTimeLimitMillis(millis);
        if (edit.status().hasStated()) {
            edit.status().getStatedBuilder().setTimeLimitMillis(millis);
        }
        if (!isRunning(job) || JobGates.isRemote(job)) {
            return;
        }
        edit.status().setExpiresMillis(millis == 0 ? 0 : Math.max(1, placedAt(job) + millis));
        if (isLonger(job, millis)) {
            // The scheduler would go on counting on an end that was predicted within the old limit.
            edit.status().clearPredictedRunMillis();
        }
        if (job.getSpec().hasTimeLimitSignal()) {
            // Agents are notified of changed tasks, not of changed jobs.
            OldAgents.placedTasks(txn, job).forEach(task -> txn.put(task.toBuilder()));
        }
    }

    /** In cluster time. Without a limit and below {@link FeatureLevels#PROGRAM_TIME}, only the wall clock recorded it. */
    private long placedAt(Job job) {
        JobStatus status = job.getStatus();
        if (status.getExpiresMillis() != 0) {
            return status.getExpiresMillis() - job.getSpec().getTimeLimitMillis();
        }
        if (status.getAllocatedClusterMillis() != 0) {
            return status.getAllocatedClusterMillis();
        }
        long since = status.getAllocatedMillis() != 0 ? status.getAllocatedMillis() : status.getRunStartedMillis();
        return txn.timeMillis() - (since == 0 ? 0 : Math.max(0, txn.timestampMillis() - since));
    }

    static String describe(long limitMillis) {
        return limitMillis == 0 ? "none" : Ranges.describe(limitMillis);
    }
}
