package io.surestate.statemachine.job.change;

import io.surestate.api.ElementName;
import io.surestate.api.JobFilters;
import io.surestate.api.SlurmAnnotations;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobStatus;
import io.surestate.log.v1.FinishedJob;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.CheckpointCommits;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.JobTransition;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.SubmitJobHandler;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.Optional;

/**
 * Makes a finished job live again, with its uid and as its next attempt. Its row stays in history, where lists skip it, until its
 * next end replaces it.
 */
final class FinishedRequeue {
    private static final String REASON = "requeued";

    private FinishedRequeue() {}

    /** Returns the refusal, if any. The transaction must then be dropped. */
    static Optional<Outcome> requeue(StateTransaction txn, FinishedJob finished, boolean byOperator) {
        Job job = finished.getJob();
        ClusterMeta meta = txn.state().meta();
        boolean lacksArray = job.hasElement()
                && txn.state().job(job.getElement().getArrayUid()).isEmpty();
        if (meta.getHistoryDeletions() != finished.getDeletionsBefore()
                || meta.getHistoryRequeues() != finished.getRequeuesBefore()
                || lacksArray != finished.hasArray()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_GENERATION_MISMATCH,
                    "history",
                    "changed during the request",
                    "another request"));
        }
        Optional<Outcome> refusal = SubmitJobHandler.refusal(txn, job)
                .or(() -> SubmissionLimits.refusal(txn.state(), job))
                .or(() -> lacksArray ? SubmitJobHandler.refusal(txn, finished.getArray()) : Optional.empty())
                .or(() -> job.hasElement() && !lacksArray ? endingArray(txn, job) : Optional.empty());
        if (refusal.isPresent()) {
            return refusal;
        }
        txn.add(new Change.MetaPut(meta.toBuilder()
                .setHistoryRequeues(meta.getHistoryRequeues() + 1)
                .build()));
        if (lacksArray) {
            leaveHistory(txn, finished.getArray()).commit();
        }
        boolean hadJob = ElementName.parse(job.getUid()).isEmpty();
        if (job.hasElement()) {
            JobArrays.uncount(txn, job, hadJob);
        }
        if (hadJob) {
            nextAttempt(txn, job, byOperator);
        }
        return Optional.empty();
    }

    private static Optional<Outcome> endingArray(StateTransaction txn, Job element) {
        return Optional.of(JobArrays.arrayOf(txn, element))
                .filter(JobTimers::isEnding)
                .map(array -> LiveJobs.illegal(array, "an array that is not ending"));
    }

    private static void nextAttempt(StateTransaction txn, Job job, boolean byOperator) {
        JobStatus before = job.getStatus();
        JobEdit edit = leaveHistory(txn, job);
        edit.status()
                .setAttempt(before.getAttempt() + 1)
                .setRequeues(before.getRequeues() + 1)
                .setThrottled(job.hasElement())
                .setReason(REASON)
                .clearFailures()
                .clearFailuresSinceCheckpoint()
                .clearIgnoredFailures()
                .clearPrologFailures();
        if (job.hasElement() && JobArrays.arrayOf(txn, job).getStatus().getHeldByOperator()) {
            edit.job().getSpecBuilder().setHeld(true);
            edit.status().setHeldByOperator(true);
        }
        if (job.hasElement()) {
            OperatorOverrides.inherit(edit, JobArrays.arrayOf(txn, job));
        }
        RequeueJobHandler.sendToBack(txn, edit, job, byOperator);
        edit.terminate(EndCode.END_CODE_REQUEUED);
        edit.event(JobEventKind.JOB_EVENT_KIND_RESTARTING, "it had finished");
        SubmitJobHandler.addTasks(txn, edit.commit());
    }

    /** Clears what would call the job's webhooks again for its earlier run. The dependencies that were still open stay. */
    private static JobEdit leaveHistory(StateTransaction txn, Job job) {
        ClusterMeta meta = txn.state().meta();
        txn.add(new Change.MetaPut(
                meta.toBuilder().setFinishedJobs(meta.getFinishedJobs() - 1).build()));
        txn.add(new Change.HistoryDeleted(List.of(), job.getSerializedSize()));
        JobEdit edit = new JobEdit(txn, job);
        edit.job().setGeneration(job.getGeneration() + 1);
        CheckpointCommits.rebase(edit.status());
        SizeChecks.request(txn, edit);
        edit.transition(JobTransition.REQUEUE_FINISHED)
                .setDeferred(job.getSpec().getNotBeforeMillis() > txn.timestampMillis())
                .clearStartedMillis()
                .clearFinishedMillis()
                .clearProductiveMillis()
                .clearStall()
                .clearReason()
                .clearEndCause()
                .clearTermination()
                .clearCancelledBy()
                .clearNeverSatisfied();
        if (job.hasElement() && job.getSpec().getDependencies().getSingleton()) {
            // The array may have been renamed since this element finished.
            JobPatcher.annotate(
                    edit.job().getSpecBuilder(),
                    SlurmAnnotations.JOB_NAME,
                    JobFilters.slurmName(JobArrays.arrayOf(txn, job)));
        }
        edit.reviewSingleton();
        edit.event(JobEventKind.JOB_EVENT_KIND_REQUEUED, "");
        return edit;
    }
}
