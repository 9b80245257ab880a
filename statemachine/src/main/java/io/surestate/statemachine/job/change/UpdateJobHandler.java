package io.surestate.statemachine.job.change;

import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.TenantLimits;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.UpdateJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.HeldJobs;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Changes the fields of a live job, or of an array and its elements. A command takes effect whole or not at all, and a
 * repeated one changes nothing.
 *
 * <p>The log has two commands for this. {@link UpdateJob} carries a hold or the reason of an external scheduler, and
 * {@link AmendJob} any other change. {@link HeldJobs} changes the hold, {@link TimeLimitUpdate} the time limit, {@link
 * StartConditions} when and in which class a waiting job may start, and {@link JobPatcher} the annotations and an
 * array's throttle.
 */
public final class UpdateJobHandler {
    public Outcome decide(StateTransaction txn, UpdateJob command) {
        if (!txn.hasLevel(FeatureLevels.BATCH_JOBS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.BATCH_JOBS);
        }
        return LiveJobs.change(
                txn, command.getTenant(), command.getJob(), (within, job) -> update(within, job, command));
    }

    public Outcome decide(StateTransaction txn, AmendJob command) {
        if (!txn.hasLevel(FeatureLevels.JOB_CHANGES)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.JOB_CHANGES);
        }
        return LiveJobs.change(
                txn, command.getTenant(), command.getJob(), (within, job) -> amendWithPatch(within, job, command));
    }

    private static Outcome update(StateTransaction txn, Job job, UpdateJob command) {
        if (command.hasSchedulerReason()) {
            return setReason(txn, job, command.getSchedulerReason());
        }
        if (!command.hasHeld()) {
            return Outcomes.job(job);
        }
        boolean held = command.getHeld();
        if (HeldJobs.isForbidden(job, held, command.getByOperator())) {
            return heldByOperator(job);
        }
        txn.state()
                .elements(job)
                .forEach(element -> HeldJobs.request(txn, element.job(), held, command.getByOperator()));
        return Outcomes.job(HeldJobs.request(txn, job, held, command.getByOperator()));
    }

    private static Outcome heldByOperator(Job job) {
        return Outcomes.rejected(
                ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                "job: " + job.getName()
                        + " is held by an operator (expected: an admin, or an operator on a login host, to release it)");
    }

    /** The generation stays, so that the scheduler's plans remain valid. */
    private static Outcome setReason(StateTransaction txn, Job job, String reason) {
        if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING
                || job.getSpec().getScheduler().equals(Names.SCHEDULER_DEFAULT)) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE, "job", job.getName(), "a pending job of an external scheduler");
        }
        if (job.getStatus().getSchedulerReason().equals(reason)) {
            return Outcomes.job(job);
        }
        JobEdit edit = new JobEdit(txn, job);
        edit.status().setSchedulerReason(Tasks.cut(reason));
        return Outcomes.job(edit.commit());
    }

    /** A new time limit must suit the new class and deadline, and the reverse, so each is checked with the other in place. */
    private static Outcome amendWithPatch(StateTransaction txn, Job job, AmendJob command) {
        if (!command.hasChanges() || !txn.hasLevel(FeatureLevels.ELEMENT_CHANGES) || JobTimers.isEnding(job)) {
            return refusal(txn, job, command).orElseGet(() -> amendAll(txn, job, command));
        }
        JobPatcher patcher = new JobPatcher(txn.branch(), command.getChanges());
        Optional<Outcome> refused = patcher.refusal(job);
        if (refused.isPresent()) {
            return refused.get();
        }
        Job changed = patcher.applyTo(job);
        Outcome outcome =
                refusal(patcher.txn(), changed, command).orElseGet(() -> amendAll(patcher.txn(), changed, command));
        refused = outcome.hasRejected()
                ? Optional.of(outcome)
                : patcher.startConditions().refusalOfResult(outcome.getJob());
        if (refused.isEmpty()) {
            txn.take(patcher.txn());
        }
        return refused.orElse(outcome);
    }

    private static Optional<Outcome> refusal(StateTransaction txn, Job job, AmendJob command) {
        if (JobTimers.isEnding(job)) {
            return Optional.of(LiveJobs.illegal(job, "a job that is not ending"));
        }
        if (command.hasHeld() && HeldJobs.isForbidden(job, command.getHeld(), command.getByOperator())) {
            return Optional.of(heldByOperator(job));
        }
        TenantLimits limits = txn.state().policy().limits(job.getTenant());
        Optional<Outcome> priority =
                command.hasPriority() && !(command.getMayRaise() && txn.hasLevel(FeatureLevels.OPERATOR_PRIORITY))
                        ? SubmissionLimits.priorityRefusal(limits, job, command.getPriority())
                        : Optional.empty();
        return priority.or(() -> OperatorOverrides.refusal(job, command))
                .or(() -> new TimeLimitUpdate(txn, command).refusal(job, limits));
    }

    private static Outcome amendAll(StateTransaction txn, Job job, AmendJob command) {
        txn.state().elements(job).stream()
                .map(JobEntry::job)
                .filter(element -> !JobTimers.isEnding(element) && !LiveJobs.isOutOfReach(txn, element))
                .forEach(element -> amend(txn, element, job, OperatorOverrides.allowedFor(element, command)));
        return Outcomes.job(amend(txn, job, job, command));
    }

    private static Job amend(StateTransaction txn, Job before, Job target, AmendJob command) {
        Job job =
                command.hasHeld() ? HeldJobs.request(txn, before, command.getHeld(), command.getByOperator()) : before;
        JobEdit edit = new JobEdit(txn, job);
        List<String> changes = new ArrayList<>();
        new TimeLimitUpdate(txn, command).applyTo(edit, job).ifPresent(changes::add);
        if (command.hasPriority() && command.getPriority() != job.getSpec().getPriority()) {
            edit.job().getSpecBuilder().setPriority(command.getPriority());
            changes.add("priority " + job.getSpec().getPriority() + " to " + command.getPriority());
        }
        boolean recorded = OperatorOverrides.record(txn, edit, job, target, command);
        if (changes.isEmpty()) {
            return recorded ? edit.commit() : job;
        }
        edit.job().setGeneration(job.getGeneration() + 1);
        edit.event(JobEventKind.JOB_EVENT_KIND_UPDATED, String.join(", ", changes));
        return edit.commit();
    }
}
