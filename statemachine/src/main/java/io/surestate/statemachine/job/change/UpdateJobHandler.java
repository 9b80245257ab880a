package io.surestate.statemachine.job.change;

import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.UpdateJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobAllocations;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.Tasks;

/** Holds or releases a job, or records why its external scheduler lets it wait. Idempotent. */
public final class UpdateJobHandler {
    public Outcome decide(StateTransaction txn, UpdateJob command) {
        if (!txn.hasLevel(FeatureLevels.BATCH_JOBS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.BATCH_JOBS);
        }
        return LiveJobs.change(
                txn, command.getTenant(), command.getJob(), (within, job) -> update(within, job, command));
    }

    private static Outcome update(StateTransaction txn, Job job, UpdateJob command) {
        if (command.hasSchedulerReason()) {
            return setReason(txn, job, command.getSchedulerReason());
        }
        if (!command.hasHeld()) {
            return Outcomes.job(job);
        }
        txn.state().elements(job).forEach(element -> setHeld(txn, element.job(), command.getHeld()));
        return Outcomes.job(setHeld(txn, job, command.getHeld()));
    }

    public static Job setHeld(StateTransaction txn, Job job, boolean held) {
        return setHeld(txn, job, held, "");
    }

    public static Job setHeld(StateTransaction txn, Job job, boolean held, String why) {
        if (job.getSpec().getHeld() == held) {
            return job;
        }
        JobEdit edit = new JobEdit(txn, held ? withoutNomination(txn, job) : job);
        edit.job().setGeneration(job.getGeneration() + 1).getSpecBuilder().setHeld(held);
        edit.status().clearSpecialExit();
        edit.event(held ? JobEventKind.JOB_EVENT_KIND_HELD : JobEventKind.JOB_EVENT_KIND_RELEASED, why);
        return edit.commit();
    }

    /** A nomination would start the next attempt in spite of the hold. */
    private static Job withoutNomination(StateTransaction txn, Job job) {
        if (!txn.hasLevel(FeatureLevels.CHANGES_REACH_ALL_ELEMENTS)
                || job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                || txn.state().nominatedFor(job.getUid()).isEmpty()) {
            return job;
        }
        JobAllocations.withdraw(txn, job.getUid(), "the job is held");
        return LiveJobs.entry(txn, job).job();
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
}
