package io.surestate.statemachine.job;

import io.surestate.api.ClockSteps;
import io.surestate.api.EffectiveTime;
import io.surestate.api.KeptWork;
import io.surestate.api.Terminations;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.EndedRun;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;

/** Finishes or retries a job once all tasks of its attempt have ended. */
public final class GangEnd {
    /** Takes a transition to a final state, and moves the job to history. */
    public void finish(StateTransaction txn, JobEntry entry, JobTransition end) {
        JobPhase phase = end.to().phase();
        JobAllocations.releaseSpares(txn, entry.job().getUid(), "job is over");
        JobAllocations.release(txn, entry.job().getUid(), "job is over");
        for (Task task : entry.tasks()) {
            if (task.getState() == TaskState.TASK_STATE_PENDING) {
                txn.put(Tasks.cancelled(txn, task)
                        .setReason(task.getReason().isEmpty() ? "never joined" : task.getReason()));
            }
        }
        JobEdit edit = new JobEdit(txn, entry.job());
        edit.transition(end)
                .setPlannedStop(false)
                .clearPreemptedUntilMillis()
                .setNotBeforeMillis(0)
                .setFinishedMillis(txn.timestampMillis());
        endRun(txn, edit, entry.tasks(), phase == JobPhase.JOB_PHASE_SUCCEEDED);
        if (edit.status().getTaskRestarts() > 0) {
            edit.status()
                    .clearReplaceUntilMillis()
                    .setHighestTaskAttempt(entry.tasks().stream()
                            .mapToInt(Task::getAttempt)
                            .max()
                            .orElse(0));
        }
        if (phase == JobPhase.JOB_PHASE_SUCCEEDED) {
            edit.status().setReason("");
            edit.terminate(EndCode.END_CODE_COMPLETED);
        } else {
            // An array has no code yet, nor has a job that began to end below the level or in an older region.
            edit.terminate(Terminations.of(edit.status().build()));
        }
        edit.event(eventOf(phase), edit.status().getReason());
        SharedVolumes.close(txn, edit);
        Job done = edit.job().setRevision(txn.index()).build();
        List<Task> tasks = txn.state().job(done.getUid()).orElseThrow().tasks();
        WebhookDeliveries.store(txn, done);
        txn.add(new Change.JobFinished(done, tasks));
        JobImports.finished(txn, done);
        ClusterMeta meta = txn.state().meta();
        txn.add(new Change.MetaPut(
                meta.toBuilder().setFinishedJobs(meta.getFinishedJobs() + 1).build()));
    }

    /** Archives the attempt's tasks; the gang waits for its nominated allocations or is requeued. */
    void nextAttempt(StateTransaction txn, JobEntry entry, long notBeforeMillis) {
        Job job = entry.job();
        // A gang whose restart in place was given up is at its next attempt already.
        boolean ran = !entry.hasGang() || entry.finalTasks() > 0;
        int attempt = job.getStatus().getAttempt() + (ran ? 1 : 0);
        boolean inPlace = entry.state().restartsInPlace();
        boolean nominatedSlots = !HeldJobs.blocksRestart(txn, job)
                && !txn.state().nominatedFor(job.getUid()).isEmpty();
        for (Task task : inPlace ? entry.gangTasks() : entry.tasks()) {
            if (task.getState() != TaskState.TASK_STATE_PENDING) {
                txn.add(new Change.TaskArchived(task));
            }
            Task.Builder next = Tasks.pending(
                            job.getUid(), task.getGroup(), task.getIndex(), Tasks.nextAttempt(entry, task, attempt))
                    .setSeniority(nominatedSlots ? Seniorities.of(txn, task) : "");
            txn.put(LateSuccess.remember(txn, entry, task, next));
        }
        if (HeldJobs.blocksRestart(txn, job)) {
            JobAllocations.release(txn, job.getUid(), "the job is held");
        }
        if (!nominatedSlots) {
            JobAllocations.releaseSpares(txn, job.getUid(), "the gang starts again elsewhere");
        }
        JobEdit edit = new JobEdit(txn, job);
        edit.transition(toNextAttempt(entry, nominatedSlots))
                .setAttempt(attempt)
                .setPlannedStop(false)
                .clearPreemptedUntilMillis()
                .setNotBeforeMillis(ran ? notBeforeMillis : 0);
        if (ran) {
            recordRestart(txn, entry, edit);
        }
        edit.commit();
        if (inPlace && entry.hasIndependent()) {
            // Without a nomination, nothing else would begin the wait for replacements.
            InPlaceRestart.review(txn, job.getUid(), nomination -> false);
        }
    }

    private static void recordRestart(StateTransaction txn, JobEntry entry, JobEdit edit) {
        Job job = entry.job();
        InPlaceRestart.offerMove(txn, entry, edit);
        endRun(txn, edit, entry.tasks(), false);
        if (txn.hasLevel(FeatureLevels.EARLIER_ATTEMPTS)) {
            edit.status().setEarlierAttemptsMillis(job.getStatus().getEarlierAttemptsMillis() + allocatedFor(txn, job));
        }
        edit.event(
                JobEventKind.JOB_EVENT_KIND_RESTARTING,
                job.getStatus().hasCheckpoint()
                        ? "resumes from checkpoint step "
                                + job.getStatus().getCheckpoint().getStep()
                        : job.getSpec().hasSavesState()
                                ? "resumes from the state that it has saved"
                                : job.getStatus().getCheckpointHistory().getGivenUpStep() > 0
                                        ? "starts afresh"
                                        : "starts afresh, no checkpoint was committed");
    }

    /** The job's age bounds the result, since an attempt that began below feature level 9 has no start in cluster time. */
    private static long allocatedFor(StateTransaction txn, Job job) {
        long millis = txn.timeMillis() - job.getStatus().getAllocatedClusterMillis();
        return Math.max(0, Math.min(millis, txn.timestampMillis() - job.getCreatedMillis()));
    }

    private static JobTransition toNextAttempt(JobEntry entry, boolean nominated) {
        if (entry.state().restartsInPlace()) {
            return JobTransition.AWAIT_RESTART;
        }
        return nominated ? JobTransition.AWAIT_NOMINATIONS : JobTransition.RETURN_TO_QUEUE;
    }

    /** Adds the finished run, if any, to the job's effective time. */
    private static void endRun(StateTransaction txn, JobEdit edit, List<Task> tasks, boolean succeeded) {
        long nowMillis = txn.timestampMillis();
        long since = edit.status().getRunStartedMillis();
        long kept = succeeded ? nowMillis : edit.status().getCheckpoint().getCommittedMillis();
        if (since > 0 && txn.hasLevel(FeatureLevels.RUN_RECORDS)) {
            recordRun(edit, Math.max(since, nowMillis));
        } else if (since > 0 && kept > since) {
            edit.status().setProductiveMillis(edit.status().getProductiveMillis() + kept - since);
        }
        long sinceInCluster = edit.status().getRunStartedClusterMillis();
        long step = sinceInCluster == 0
                ? 0
                : ClockSteps.within(
                        nowMillis - since, txn.timeMillis() - sinceInCluster, () -> ClockSteps.measuredMillis(tasks));
        edit.status().setClockStepMillis(step).clearRunStartedClusterMillis();
        edit.status().setRunStartedMillis(0).clearExpiresMillis().clearCompleting();
    }

    private static void recordRun(JobEdit edit, long endMillis) {
        JobStatus.Builder status = edit.status();
        long since = status.getRunStartedMillis();
        long kept = KeptWork.untilMillis(edit.job().getSpec(), status, endMillis);
        EndedRun run = EndedRun.newBuilder()
                .setStartedMillis(since)
                .setKeptMillis(Math.max(since, Math.min(kept, endMillis)))
                .setEndedMillis(endMillis)
                .addAllNodeWaits(status.getNodeWaitsList())
                .build();
        status.setProductiveMillis(status.getProductiveMillis()
                        + EffectiveTime.withoutWaits(since, run.getKeptMillis(), run.getNodeWaitsList()))
                .clearNodeWaits()
                .clearRunFailedMillis();
        edit.ended(run);
    }

    private static JobEventKind eventOf(JobPhase phase) {
        return switch (phase) {
            case JOB_PHASE_SUCCEEDED -> JobEventKind.JOB_EVENT_KIND_SUCCEEDED;
            case JOB_PHASE_FAILED -> JobEventKind.JOB_EVENT_KIND_FAILED;
            case JOB_PHASE_CANCELLED -> JobEventKind.JOB_EVENT_KIND_CANCELLED;
            default -> throw new IllegalStateException("not an end: " + phase);
        };
    }
}
