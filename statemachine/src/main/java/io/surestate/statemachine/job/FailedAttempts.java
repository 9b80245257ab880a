package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.Terminations;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.RetryPolicy;
import io.surestate.api.v1.StoredOutput;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.Backoff;
import io.surestate.statemachine.job.failure.FailedNodes;
import io.surestate.statemachine.job.failure.FailureClass;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Counts the failure of a running attempt, takes the {@link RetryDecision} and stops the gang. */
public final class FailedAttempts {
    private FailedAttempts() {}

    /** @param denied whether the node's configuration does not permit the task */
    static void taskFailed(StateTransaction txn, Job job, Task task, boolean denied, StoredOutput tail) {
        String cause = "task " + Tasks.label(task) + " failed: " + ending(task);
        if (!denied && requeueIfPreempted(txn, job, cause)) {
            return;
        }
        RetryPolicy retry = job.getSpec().getRetry();
        FailureClass failure = denied ? FailureClass.DENIED : FailureClass.of(retry, task);
        JobEdit edit = new JobEdit(txn, job);
        edit.terminate(Terminations.of(task));
        Optional<String> larger = SizingRetries.afterFailure(txn, edit, task, failure);
        if (larger.isPresent()) {
            edit.taskFailed(task, Tasks.cut(ending(task) + "; " + larger.get()), tail);
            retryLarger(txn, edit, cause + "; " + larger.get());
            return;
        }
        if (failure == FailureClass.IGNORED) {
            edit.status().setIgnoredFailures(job.getStatus().getIgnoredFailures() + 1);
        } else {
            edit.status().setFailures(job.getStatus().getFailures() + 1);
        }
        edit.taskFailed(task, ending(task), tail);
        if (txn.hasLevel(FeatureLevels.FAILED_NODES)) {
            FailedNodes.add(edit.status(), task);
        }
        retryOrFail(txn, job, edit, failure, cause, FailedNodes.suspects(edit.status(), task));
    }

    /** Requeues a failing gang as preempted if it has lately lost tasks to a planned change, and returns whether it did. */
    public static boolean requeueIfPreempted(StateTransaction txn, Job job, String cause) {
        if (txn.timeMillis() >= job.getStatus().getPreemptedUntilMillis()) {
            return false;
        }
        String loss = txn.hasLevel(FeatureLevels.SAFE_SHRINKING) ? "loss" : "preemption";
        Gang.preempt(txn, job, "the gang did not survive the " + loss + " of some tasks; " + cause);
        // A gang that has failed can commit no checkpoint, so its tasks do not wait for one.
        JobEdit edit =
                new JobEdit(txn, txn.state().job(job.getUid()).orElseThrow().job());
        edit.status().setPlannedStop(false);
        edit.commit();
        return true;
    }

    /**
     * Ends an attempt whose failure the edit has counted.
     *
     * @param suspects the nodes that a restart in place replaces
     */
    public static void retryOrFail(
            StateTransaction txn,
            Job job,
            JobEdit edit,
            FailureClass failure,
            String cause,
            Collection<String> suspects) {
        Backoff.count(txn, job, edit.status());
        RetryPolicy retry = job.getSpec().getRetry();
        RetryDecision decision = JobArrays.isSuperfluous(txn, job)
                ? RetryDecision.ARRAY_HAS_SUCCEEDED
                : RetryDecision.afterFailure(failure, retry, edit.status()).within(job.getSpec());
        edit.transition(decision.transition());
        if (decision.retries()) {
            long backoff =
                    Backoff.millis(txn, job.getUid(), retry, edit.status().build());
            // Independent tasks keep the job's resources through the backoff, which is therefore short.
            backoff = GroupSize.hasIndependent(job.getSpec())
                    ? Math.min(backoff, JobLimits.IN_PLACE_BACKOFF_MILLIS_MAX)
                    : backoff;
            edit.status().setNotBeforeMillis(txn.timeMillis() + backoff).setReason(cause);
        } else {
            edit.status().setReason(Tasks.cut(decision.reason(cause)));
        }
        edit.commit();
        var _ = stop(txn, job.getUid(), cause, decision, suspects);
    }

    /** Stops the gang, and returns whether it restarts in place. Only then do the independent tasks run on. */
    private static boolean stop(
            StateTransaction txn, String uid, String cause, RetryDecision decision, Collection<String> suspects) {
        Gang.stopGang(txn, uid, cause);
        boolean inPlace = decision.retries() && InPlaceRestart.begin(txn, uid, suspects);
        if (!inPlace) {
            Gang.stop(txn, uid, cause);
        }
        return inPlace;
    }

    /** Ends an attempt whose job the edit has given a larger size, because a learned size may be to blame. */
    public static void retryLarger(StateTransaction txn, JobEdit edit, String reason) {
        edit.transition(JobTransition.RETRY).setNotBeforeMillis(0).setReason(Tasks.cut(reason));
        Gang.stop(txn, edit.commit().getUid(), Tasks.cut(reason));
    }

    static void taskLost(StateTransaction txn, Job job, Task task) {
        int losses = job.getStatus().getNodeLosses() + 1;
        JobEdit edit = new JobEdit(txn, job);
        edit.status().setNodeLosses(losses);
        edit.terminate(EndCode.END_CODE_NODE_FAILED);
        edit.event(JobEventKind.JOB_EVENT_KIND_NODE_LOST, task, task.getReason());
        endWithoutBackoff(
                txn, edit, task, "lost", RetryDecision.afterNodeLosses(losses).within(job.getSpec()));
    }

    static void prologFailed(StateTransaction txn, Job job, Task task) {
        int ignored = job.getStatus().getIgnoredFailures() + 1;
        JobEdit edit = new JobEdit(txn, job);
        edit.status().setIgnoredFailures(ignored);
        edit.terminate(EndCode.END_CODE_PROLOG_FAILED);
        edit.event(JobEventKind.JOB_EVENT_KIND_TASK_FAILED, task, task.getReason());
        endWithoutBackoff(
                txn,
                edit,
                task,
                "did not start",
                RetryDecision.afterIgnoredFailures(ignored).within(job.getSpec()));
    }

    private static void endWithoutBackoff(
            StateTransaction txn, JobEdit edit, Task task, String what, RetryDecision decision) {
        // The node of a lost task gets no nomination anyway, and is as good as any other once it is back.
        List<String> suspects =
                task.getProlog() == PrologResult.PROLOG_RESULT_FAILED ? List.of(task.getNode()) : List.of();
        endWithoutBackoff(txn, edit, task, what, decision, suspects);
    }

    /** Ends an attempt for which the node is to blame. */
    static void endWithoutBackoff(
            StateTransaction txn, JobEdit edit, Task task, String what, RetryDecision decision, List<String> suspects) {
        String cause = "task " + Tasks.label(task) + " " + what;
        edit.transition(decision.transition())
                .setNotBeforeMillis(0)
                .setReason(Tasks.cut(decision.reason(cause + ": " + task.getReason())));
        edit.commit();
        if (!stop(txn, task.getJobUid(), cause, decision, suspects) && decision.retries()) {
            var _ = SpareFailover.nominate(txn, task.getJobUid(), running -> false);
        }
    }

    static String ending(Task task) {
        String how = task.getSignal() != 0 ? "signal " + task.getSignal() : "exit code " + task.getExitCode();
        return Tasks.cut(task.getReason().isEmpty() ? how : task.getReason());
    }
}
