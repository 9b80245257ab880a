package io.surestate.statemachine.job.change;

import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.log.v1.CancelElements;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.Gang;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.JobTransition;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;

/** Cancels a live job; with force, also one that is already cancelling. Idempotent. */
public final class CancelJobHandler {
    private final Gang gang = new Gang();

    public Outcome decide(StateTransaction txn, CancelJob command) {
        return LiveJobs.find(txn.state(), command.getTenant(), command.getJob())
                .map(entry -> cancel(txn, entry.job(), command))
                .or(() -> ElementName.parse(command.getJob())
                        .flatMap(element -> LiveJobs.arrayQueueing(txn.state(), command.getTenant(), element)
                                .map(array -> Outcomes.job(JobArrays.cancelQueued(txn, array, element.index())))))
                .orElseGet(() -> LiveJobs.notFound(txn, command.getTenant(), command.getJob()));
    }

    /** Cancels those of some elements that are queued or live, and returns their array. */
    Outcome decide(StateTransaction txn, CancelElements command) {
        CancelJob named = command.getArray();
        return LiveJobs.find(txn.state(), named.getTenant(), named.getJob())
                .map(JobEntry::job)
                .map(array -> array.getStatus().hasArray()
                        ? cancelElements(txn, array, IndexSet.parse(command.getIndices()), named)
                        : LiveJobs.illegal(array, "an array"))
                .orElseGet(() -> LiveJobs.notFound(txn, named.getTenant(), named.getJob()));
    }

    private Outcome cancelElements(StateTransaction txn, Job array, IndexSet indices, CancelJob command) {
        String all = array.getSpec().getArray().getIndices();
        if (indices.stream().noneMatch(IndexSet.parse(all)::contains)) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_NOT_FOUND, "indices", indices.toString(), "some of " + Names.shown(all));
        }
        IndexSet queued = IndexSet.of(JobArrays.queued(array).stream().filter(indices::contains));
        txn.state().elements(array).stream()
                .map(JobEntry::job)
                .filter(element -> indices.contains(element.getElement().getIndex()))
                .filter(element -> command.getForce() || JobState.of(element) != JobState.CANCELLING)
                .forEach(element -> stop(txn, element, command));
        if (queued.size() > 0) {
            JobArrays.cancel(txn, LiveJobs.entry(txn, array).job(), queued);
        }
        return Outcomes.job(cancelled(txn, array));
    }

    private Outcome cancel(StateTransaction txn, Job job, CancelJob command) {
        if (JobState.of(job) == JobState.CANCELLING && !command.getForce()) {
            return Outcomes.job(job);
        }
        return LiveJobs.generationProblem(job, command.getExpectedGeneration())
                .orElseGet(() -> cancelNow(txn, job, command));
    }

    private Outcome cancelNow(StateTransaction txn, Job job, CancelJob command) {
        return Outcomes.job(cancelled(txn, stop(txn, job, command)));
    }

    /** Cancels the job if it is live and its result is still open. */
    public void stopUnlessEnding(StateTransaction txn, String uid, String reason) {
        txn.state()
                .job(uid)
                .map(JobEntry::job)
                .filter(job -> !JobTimers.isEnding(job))
                .ifPresent(job ->
                        stop(txn, job, CancelJob.newBuilder().setReason(reason).build()));
    }

    /** Returns the job as CANCELLING, even if it has finished at once. */
    public Job stop(StateTransaction txn, Job job, CancelJob command) {
        JobEdit edit = new JobEdit(txn, job);
        String reason = Tasks.cut(command.getReason());
        edit.job().setGeneration(job.getGeneration() + 1);
        edit.transition(JobTransition.CANCEL)
                .setPlannedStop(false)
                .setCancelledBy(txn.actingPrincipal())
                .setReason(reason.isEmpty() ? "cancelled" : reason);
        edit.terminate(
                job.getStatus().getEndCause() == EndCause.END_CAUSE_DEPENDENCY
                        ? EndCode.END_CODE_DEPENDENCY
                        : EndCode.END_CODE_CANCELLED);
        edit.event(JobEventKind.JOB_EVENT_KIND_CANCEL_REQUESTED, reason);
        Job done = edit.commit();
        if (job.getStatus().hasArray()) {
            txn.state().elements(job).stream()
                    .map(JobEntry::job)
                    .filter(element -> command.getForce() || JobState.of(element) != JobState.CANCELLING)
                    .forEach(element -> stop(txn, element, command));
            JobArrays.cancelQueued(txn, done);
        } else if (command.getForce()) {
            gang.remove(txn, job.getUid());
        } else if (!JobGates.isRemote(job)) {
            gang.terminate(txn, job.getUid(), "job cancelled");
        }
        return done;
    }

    /** The job after the cancel; already in history if no task had to be stopped. */
    private static Job cancelled(StateTransaction txn, Job job) {
        return txn.changes().stream()
                .filter(change -> change instanceof Change.JobFinished)
                .map(change -> ((Change.JobFinished) change).job())
                .filter(finished -> finished.getUid().equals(job.getUid()))
                .findFirst()
                .orElse(job);
    }
}
