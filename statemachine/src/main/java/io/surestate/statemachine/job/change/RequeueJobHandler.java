package io.surestate.statemachine.job.change;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequeueJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.Gang;
import io.surestate.statemachine.job.HeldJobs;
import io.surestate.statemachine.job.JobAllocations;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.JobTransition;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.Rollbacks;
import io.surestate.statemachine.state.value.JobState;
import java.util.Optional;

/** Ends the attempt of a running job, or of an array's running elements, without a failure, or makes a finished job live again. A job that waits stays as it is. */
public final class RequeueJobHandler {
    private static final String REASON = "requeued";

    public Outcome decide(StateTransaction txn, RequeueJob command) {
        if (!txn.hasLevel(FeatureLevels.JOB_CHANGES)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.JOB_CHANGES);
        }
        if (command.hasFromStep() && !txn.hasLevel(FeatureLevels.ROLLBACKS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.ROLLBACKS);
        }
        if (!command.hasFinished() || !txn.hasLevel(FeatureLevels.REQUEUE_FINISHED)) {
            return LiveJobs.change(
                    txn,
                    command.getTenant(),
                    command.getJob(),
                    (within, job) -> refusal(job).orElseGet(() -> requeueAll(within, job, command)));
        }
        Job finished = command.getFinished().getJob();
        StateTransaction branch = txn.branch();
        Outcome outcome = refusal(finished)
                .or(() -> FinishedRequeue.requeue(branch, command.getFinished(), command.getByOperator()))
                .orElseGet(() -> LiveJobs.change(
                        branch,
                        finished.getTenant(),
                        finished.getUid(),
                        (within, job) -> requeueAll(within, job, command)));
        if (!outcome.hasRejected()) {
            txn.take(branch);
        }
        return outcome;
    }

    private static Optional<Outcome> refusal(Job job) {
        if (JobTimers.isEnding(job) && !isTimingOut(job)) {
            return Optional.of(LiveJobs.illegal(job, "a job that is not ending"));
        }
        if (job.getSpec().getGroupsList().stream().anyMatch(BatchSupervisor::forbidsRequeue)) {
            return Optional.of(LiveJobs.illegal(job, "a job that was submitted without --no-requeue"));
        }
        if (job.getSpec().getNoRequeue()) {
            return Optional.of(LiveJobs.illegal(job, "a job without noRequeue"));
        }
        return job.getStatus().getRequeues() < JobLimits.REQUEUES_MAX
                ? Optional.empty()
                : Optional.of(LiveJobs.illegal(job, "fewer than " + JobLimits.REQUEUES_MAX + " requeues"));
    }

    /** Scripts requeue their own job in the grace period that follows its time limit. */
    private static boolean isTimingOut(Job job) {
        return JobState.of(job) == JobState.FAILING && job.getStatus().getEndCause() == EndCause.END_CAUSE_TIME_LIMIT;
    }

    private static Outcome requeueAll(StateTransaction txn, Job job, RequeueJob command) {
        Optional<Outcome> badStep = command.hasFromStep()
                ? Rollbacks.refusal(LiveJobs.entry(txn, job), command.getFromStep())
                : Optional.empty();
        if (badStep.isPresent()) {
            return badStep.get();
        }
        for (Job member : LiveJobs.members(txn, job)) {
            if (refusal(member).isEmpty()) {
                requeue(txn, hold(txn, member, command), command.getByOperator());
            }
        }
        if (command.hasFromStep()) {
            Rollbacks.request(txn, LiveJobs.entry(txn, job).job(), command.getFromStep());
        }
        return Outcomes.job(hold(txn, LiveJobs.entry(txn, job).job(), command));
    }

    /** Holds the job if the command asks for that. */
    private static Job hold(StateTransaction txn, Job job, RequeueJob command) {
        if (!command.getHold()) {
            return job;
        }
        Job held = HeldJobs.request(txn, job, true, command.getByOperator());
        if (!command.getSpecialExit() || !txn.hasLevel(FeatureLevels.REQUEUE_FINISHED)) {
            return held;
        }
        JobEdit edit = new JobEdit(txn, held);
        edit.status().setSpecialExit(true);
        return edit.commit();
    }

    /**
     * Takes a job's place in the queue from it, unless an operator requeues another's job. A caller who is no operator also loses the
     * part of a raised priority that the tenant does not allow.
     */
    static void sendToBack(StateTransaction txn, JobEdit edit, Job job, boolean byOperator) {
        if (!txn.hasLevel(FeatureLevels.OWNER_REQUEUES) || (byOperator && HeldJobs.isByOther(txn, job))) {
            return;
        }
        edit.status().setRequeuedMillis(txn.timestampMillis());
        if (byOperator || !job.getStatus().getOperatorChanges().getPriorityRaised()) {
            return;
        }
        edit.status().getOperatorChangesBuilder().clearPriorityRaised();
        int priority = edit.job().getSpec().getPriority();
        int allowed = txn.state().policy().limits(job.getTenant()).getMaxPriority();
        if (priority > allowed) {
            edit.job().getSpecBuilder().setPriority(allowed);
            edit.event(JobEventKind.JOB_EVENT_KIND_UPDATED, "priority " + priority + " to " + allowed);
        }
    }

    private static void requeue(StateTransaction txn, Job job, boolean byOperator) {
        boolean running = JobState.of(job) == JobState.RUNNING;
        if (JobGates.isRemote(job) || (!running && !isTimingOut(job))) {
            return;
        }
        JobAllocations.release(txn, job.getUid(), REASON);
        JobEdit edit = new JobEdit(txn, job);
        edit.job().setGeneration(job.getGeneration() + 1);
        edit.transition(JobTransition.REQUEUE)
                .setRequeues(job.getStatus().getRequeues() + 1)
                .setPlannedStop(running)
                .setNotBeforeMillis(0)
                .clearEndCause()
                .setReason(REASON);
        sendToBack(txn, edit, job, byOperator);
        edit.terminate(EndCode.END_CODE_REQUEUED);
        edit.event(JobEventKind.JOB_EVENT_KIND_REQUEUED, "");
        edit.commit();
        Gang.stop(txn, job.getUid(), REASON);
    }
}
