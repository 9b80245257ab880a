package io.surestate.statemachine.job.change;

import io.surestate.api.JobGates;
import io.surestate.api.Ranges;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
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
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Changes the time limit, priority, hold or {@link FurtherChanges further fields} of a live job, or of an array and its elements. Idempotent. */
public final class AmendJobHandler {
    public Outcome decide(StateTransaction txn, AmendJob command) {
        if (!txn.hasLevel(FeatureLevels.JOB_CHANGES)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.JOB_CHANGES);
        }
        return LiveJobs.change(
                txn, command.getTenant(), command.getJob(), (within, job) -> decide(within, job, command));
    }

    /** A new time limit must suit the new class and deadline, and the reverse, so each is checked with the other in place. */
    private static Outcome decide(StateTransaction txn, Job job, AmendJob command) {
        if (!command.hasChanges() || !txn.hasLevel(FeatureLevels.ELEMENT_CHANGES) || JobTimers.isEnding(job)) {
            return refusal(txn, job, command).orElseGet(() -> amendAll(txn, job, command));
        }
        FurtherChanges further = new FurtherChanges(txn.branch(), command.getChanges());
        Optional<Outcome> refused = further.refusal(job);
        if (refused.isPresent()) {
            return refused.get();
        }
        Job changed = further.applyTo(job);
        Outcome outcome =
                refusal(further.txn(), changed, command).orElseGet(() -> amendAll(further.txn(), changed, command));
        refused = outcome.hasRejected() ? Optional.of(outcome) : further.refusalOfResult(outcome.getJob());
        if (refused.isEmpty()) {
            txn.take(further.txn());
        }
        return refused.orElse(outcome);
    }

    private static Optional<Outcome> refusal(StateTransaction txn, Job job, AmendJob command) {
        if (JobTimers.isEnding(job)) {
            return Optional.of(LiveJobs.illegal(job, "a job that is not ending"));
        }
        TenantLimits limits = txn.state().policy().limits(job.getTenant());
        Optional<Outcome> priority =
                command.hasPriority() && !(command.getMayRaise() && txn.hasLevel(FeatureLevels.OPERATOR_PRIORITY))
                        ? SubmissionLimits.priorityRefusal(limits, job, command.getPriority())
                        : Optional.empty();
        return priority.isPresent() || !command.hasTimeLimitMillis()
                ? priority
                : SubmissionLimits.timeLimitRefusal(limits, job, command.getTimeLimitMillis())
                        .or(() -> command.getMayExtend()
                                ? Optional.empty()
                                : ClassBounds.timeLimitRefusal(txn.state(), job, command.getTimeLimitMillis()))
                        .or(() -> timeLimitRefusal(txn, job, command));
    }

    private static Optional<Outcome> timeLimitRefusal(StateTransaction txn, Job job, AmendJob command) {
        if (isForbiddenExtension(txn, job, command)) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                    "timeLimit",
                    describe(command.getTimeLimitMillis()),
                    "at most " + describe(job.getSpec().getTimeLimitMillis())
                            + "; only an admin can extend a job that has started"));
        }
        if (missesDeadline(txn, job, command) || anElementMissesDeadline(txn, job, command)) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "timeLimit",
                    describe(command.getTimeLimitMillis()),
                    "one that ends before the job's deadline"));
        }
        return LiveJobs.members(txn, job).stream()
                .filter(one -> one.getSpec().hasTimeLimitSignal() && takesTimeLimit(txn, one, command))
                .flatMap(one -> OldAgents.refusal(txn, one, "move its timeLimitSignal").stream())
                .findFirst();
    }

    private static boolean missesDeadline(StateTransaction txn, Job job, AmendJob command) {
        Job.Builder changed = job.toBuilder();
        changed.getSpecBuilder().setTimeLimitMillis(command.getTimeLimitMillis());
        return JobTimers.of(changed.build(), txn.state().meta()).deadline() <= txn.timeMillis();
    }

    /** An array whose elements have all become jobs has no deadline of its own. */
    private static boolean anElementMissesDeadline(StateTransaction txn, Job job, AmendJob command) {
        return txn.hasLevel(FeatureLevels.CHANGES_REACH_ALL_ELEMENTS)
                && LiveJobs.members(txn, job).stream()
                        .anyMatch(one -> takesTimeLimit(txn, one, command) && missesDeadline(txn, one, command));
    }

    /** Backfill let a placed job start because of its limit, so users must not be able to undo that promise. */
    private static boolean isForbiddenExtension(StateTransaction txn, Job job, AmendJob command) {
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

    private static boolean takesTimeLimit(StateTransaction txn, Job job, AmendJob command) {
        return command.hasTimeLimitMillis()
                && command.getTimeLimitMillis() != job.getSpec().getTimeLimitMillis()
                && !isForbiddenExtension(txn, job, command);
    }

    private static Outcome amendAll(StateTransaction txn, Job job, AmendJob command) {
        txn.state().elements(job).stream()
                .map(JobEntry::job)
                .filter(element -> !JobTimers.isEnding(element) && !LiveJobs.isOutOfReach(txn, element))
                .forEach(element -> amend(txn, element, command));
        return Outcomes.job(amend(txn, job, command));
    }

    private static Job amend(StateTransaction txn, Job before, AmendJob command) {
        Job job = command.hasHeld() ? UpdateJobHandler.setHeld(txn, before, command.getHeld()) : before;
        JobEdit edit = new JobEdit(txn, job);
        List<String> changes = new ArrayList<>();
        if (takesTimeLimit(txn, job, command)) {
            setTimeLimit(txn, edit, job, command.getTimeLimitMillis());
            changes.add("timeLimit " + describe(job.getSpec().getTimeLimitMillis()) + " to "
                    + describe(command.getTimeLimitMillis()));
        }
        if (command.hasPriority() && command.getPriority() != job.getSpec().getPriority()) {
            edit.job().getSpecBuilder().setPriority(command.getPriority());
            changes.add("priority " + job.getSpec().getPriority() + " to " + command.getPriority());
        }
        if (changes.isEmpty()) {
            return job;
        }
        edit.job().setGeneration(job.getGeneration() + 1);
        edit.event(JobEventKind.JOB_EVENT_KIND_UPDATED, String.join(", ", changes));
        return edit.commit();
    }

    private static void setTimeLimit(StateTransaction txn, JobEdit edit, Job job, long millis) {
        edit.job().getSpecBuilder().setTimeLimitMillis(millis);
        if (!isRunning(job) || JobGates.isRemote(job)) {
            return;
        }
        edit.status().setExpiresMillis(millis == 0 ? 0 : Math.max(1, placedAt(txn, job) + millis));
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
    private static long placedAt(StateTransaction txn, Job job) {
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

    private static String describe(long limitMillis) {
        return limitMillis == 0 ? "none" : Ranges.describe(limitMillis);
    }
}
