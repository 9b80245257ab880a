package io.surestate.statemachine.job.change;

import io.surestate.api.Dependency;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.ReconcileJobs;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.ArrayThrottle;
import io.surestate.statemachine.job.BrokenSlices;
import io.surestate.statemachine.job.FailedAttempts;
import io.surestate.statemachine.job.Gang;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.job.IndependentTasks;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.JobTransition;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.SizingRetries;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/** Applies what the leader's job controller found: due timers, resolved dependencies and array elements to create. */
public final class ReconcileJobsHandler {
    private static final String TIME_LIMIT = "time limit exceeded";

    private final Gang gang = new Gang();
    private final CancelJobHandler cancel = new CancelJobHandler();

    public Outcome decide(StateTransaction txn, ReconcileJobs command) {
        if (!txn.hasLevel(FeatureLevels.BATCH_JOBS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.BATCH_JOBS);
        }
        for (JobReconciliation found : command.getJobsList()) {
            txn.state()
                    .job(found.getJobUid())
                    .map(JobEntry::job)
                    .filter(job -> !JobTimers.isEnding(job))
                    .ifPresent(job -> reconcile(txn, job, found));
        }
        return Outcomes.accepted();
    }

    private void reconcile(StateTransaction txn, Job job, JobReconciliation found) {
        JobTimers timers = JobTimers.of(job, txn.state().meta());
        if (timers.timeLimit() <= txn.timeMillis()) {
            timeLimitReached(txn, job);
        } else if (timers.deadline() <= txn.timeMillis()) {
            expire(
                    txn,
                    job,
                    EndCause.END_CAUSE_DEADLINE,
                    JobTimers.hasYetToStart(job) ? "did not start in time for its deadline" : "deadline exceeded");
        } else if (timers.restart() <= txn.timeMillis()) {
            InPlaceRestart.timeIsUp(txn, job);
        } else if (timers.brokenSlices() <= txn.timeMillis()) {
            BrokenSlices.timeIsUp(txn, job);
        } else if (timers.belowMinimum() <= txn.timeMillis()) {
            IndependentTasks.requeue(txn, job.getUid());
        } else if (!found.getUnsatisfiable().isEmpty() && isCurrent(txn, job, found) && !keepsPending(txn, job)) {
            Job.Builder doomed = job.toBuilder();
            doomed.getStatusBuilder().setEndCause(EndCause.END_CAUSE_DEPENDENCY);
            cancel.stop(
                    txn,
                    doomed.build(),
                    CancelJob.newBuilder().setReason(found.getUnsatisfiable()).build());
        } else if (found.hasSizeRefusal() && job.getStatus().getSizeUnchecked() && isCurrent(txn, job, found)) {
            SizeChecks.complete(txn, job, found.getSizeRefusal());
        } else if (found.getCreateElementsCount() > 0 && job.getStatus().hasArray()) {
            ArrayThrottle.admit(txn, job, found.getCreateElementsList());
            JobArrays.createElements(txn, LiveJobs.entry(txn, job).job(), found.getCreateElementsList());
        } else {
            JobEdit edit = new JobEdit(txn, job);
            if (isCurrent(txn, job, found)) {
                resolveDependencies(edit, found, keepsPending(txn, job));
            }
            edit.status().setDeferred(job.getStatus().getDeferred() && timers.notBefore() > txn.timeMillis());
            edit.commit();
        }
    }

    /** An update may have replaced the dependencies that the leader looked at. */
    private static boolean isCurrent(StateTransaction txn, Job job, JobReconciliation found) {
        return !txn.hasLevel(FeatureLevels.ELEMENT_CHANGES)
                || found.getGeneration() == 0
                || found.getGeneration() == job.getGeneration();
    }

    private static boolean keepsPending(StateTransaction txn, Job job) {
        return txn.hasLevel(FeatureLevels.DEPENDENCY_OPTIONS)
                && job.getSpec().getDependencies().getKeepPending();
    }

    private static void resolveDependencies(JobEdit edit, JobReconciliation found, boolean keepsPending) {
        List<Dependency> satisfied = Dependency.listOf(found.getSatisfied());
        edit.waitFor(Dependency.listOf(edit.status().getWaitingFor()).stream()
                .filter(one -> !satisfied.contains(one))
                .toList());
        if (keepsPending && found.hasNeverSatisfied()) {
            edit.status().setNeverSatisfied(found.getNeverSatisfied());
        } else {
            edit.status().clearNeverSatisfied();
        }
    }

    /** Whether a node is still preparing one of its first tasks, for no longer than it may. */
    private static boolean isStartingUp(StateTransaction txn, Job job) {
        long millisMax = txn.hasLevel(FeatureLevels.DATA_SETS) && DataSets.areUsedBy(job.getSpec())
                ? JobLimits.COPY_MILLIS_MAX
                : JobLimits.START_UP_MILLIS_MAX;
        return txn.hasLevel(FeatureLevels.PROGRAM_TIME)
                && job.getStatus().getRunStartedMillis() == 0
                && txn.timestampMillis() - job.getStatus().getAllocatedMillis() < millisMax;
    }

    private void timeLimitReached(StateTransaction txn, Job job) {
        JobEdit edit = new JobEdit(txn, job);
        if (isStartingUp(txn, job)) {
            edit.status().setExpiresMillis(txn.timeMillis() + job.getSpec().getTimeLimitMillis());
            edit.commit();
            return;
        }
        Optional<String> larger = SizingRetries.restore(txn, edit).map(how -> TIME_LIMIT + "; " + how);
        if (larger.isEmpty()) {
            expire(txn, job, EndCause.END_CAUSE_TIME_LIMIT, TIME_LIMIT);
            return;
        }
        edit.status().setPlannedStop(true);
        edit.terminate(EndCode.END_CODE_TIME_LIMIT);
        edit.event(JobEventKind.JOB_EVENT_KIND_EXPIRED, larger.get());
        FailedAttempts.retryLarger(txn, edit, larger.get());
    }

    private void expire(StateTransaction txn, Job job, EndCause cause, String reason) {
        JobEdit edit = new JobEdit(txn, job);
        edit.transition(JobTransition.EXPIRE)
                .setPlannedStop(false)
                .setEndCause(cause)
                .setReason(reason);
        edit.terminate(cause == EndCause.END_CAUSE_DEADLINE ? EndCode.END_CODE_DEADLINE : EndCode.END_CODE_TIME_LIMIT);
        edit.event(JobEventKind.JOB_EVENT_KIND_EXPIRED, reason);
        Job failing = edit.commit();
        if (job.getStatus().hasArray()) {
            JobArrays.cancelQueued(txn, failing);
        } else {
            gang.terminate(txn, job.getUid(), reason);
        }
    }
}
