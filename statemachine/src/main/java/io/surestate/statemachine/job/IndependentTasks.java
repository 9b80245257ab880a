package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.Terminations;
import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.RetryPolicy;
import io.surestate.api.v1.StoredOutput;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.Backoff;
import io.surestate.statemachine.job.failure.FailedNodes;
import io.surestate.statemachine.job.failure.FailureClass;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Restarts the tasks of groups with {@code restart: TASK} alone. This class runs during apply.
 *
 * <p>A task that fails gets a copy of its allocation in the same command, so no other job can take its resources, and its node lets it
 * wait for its backoff. One that cannot stay there becomes pending, and the scheduler places it like a task that joins. These tasks go on
 * while the job runs or its gang restarts in place. In every other state they are stopped with the gang.
 */
public final class IndependentTasks {

    private IndependentTasks() {}

    /** Returns whether this is an independent task of a job that keeps such tasks running. */
    static boolean goesOn(JobEntry entry, Task task) {
        return entry.isIndependent(task.getGroup())
                && (entry.state() == JobState.RUNNING || entry.state().restartsInPlace());
    }

    /**
     * Handles such a task that has ended and is released.
     *
     * @param kept is the allocation that it had, unless its node is gone
     */
    static void ended(StateTransaction txn, Task task, Optional<Allocation> kept, boolean denied, StoredOutput tail) {
        JobEntry entry = entry(txn, task);
        if (task.getLeaving()) {
            var _ = ElasticMembership.left(txn, task, task.getReason());
        } else if (task.getState() == TaskState.TASK_STATE_FAILED && !DataSetRefusals.isRefused(txn, task)) {
            failed(txn, entry, task, kept, denied, tail);
        } else if (DataSetRefusals.isRefused(txn, task) && DataSetRefusals.fitNowhere(txn, entry, task)) {
            failJob(txn, task, RetryDecision.NO_ROOM, tail);
        } else if (task.getState() != TaskState.TASK_STATE_SUCCEEDED) {
            restart(txn, task, next(txn, task), Optional.empty(), tail);
        }
    }

    private static void failed(
            StateTransaction txn,
            JobEntry entry,
            Task task,
            Optional<Allocation> kept,
            boolean denied,
            StoredOutput tail) {
        Job job = entry.job();
        RetryPolicy retry = job.getSpec().getRetry();
        FailureClass failure = denied ? FailureClass.DENIED : FailureClass.of(retry, task);
        if (failure == FailureClass.DENIED || failure == FailureClass.FAILS_JOB) {
            failJob(txn, task, RetryDecision.afterFailure(failure, retry, job.getStatus()), tail);
            return;
        }
        // Workers tend to fail for lack of a trainer, which says nothing about them.
        boolean counts = failure == FailureClass.COUNTS
                && (!entry.hasGang() || (entry.state() == JobState.RUNNING && entry.allStarted()));
        Task.Builder next = next(txn, task);
        next.setFailures(next.getFailures() + 1).setCountedFailures(next.getCountedFailures() + (counts ? 1 : 0));
        next.setBackoffMillis(Backoff.millis(retry, next.getFailures(), txn.index(), job.getUid() + Tasks.label(task)));
        if (!counts || next.getCountedFailures() < attemptsMax(retry)) {
            restart(txn, task, next, kept, tail);
        } else if (!keepsMinimumWithout(txn, entry, task)) {
            failJob(txn, task, RetryDecision.BELOW_MINIMUM, tail);
        } else if (!entry.hasGang()) {
            // No gang would ever end the job, so the task stays failed.
            JobEdit edit = new JobEdit(txn, job);
            edit.event(
                    JobEventKind.JOB_EVENT_KIND_LEFT,
                    task,
                    Tasks.cut(RetryDecision.NO_ATTEMPT_LEFT.reason(FailedAttempts.ending(task))));
            edit.commit();
        } else {
            JobEdit edit = new JobEdit(txn, job);
            FailedNodes.add(edit.status(), task);
            edit.commit();
            restart(txn, task, next, Optional.empty(), tail);
        }
    }

    private static int attemptsMax(RetryPolicy retry) {
        return retry.getMaxAttempts() > 1 ? retry.getMaxAttempts() : JobLimits.TASK_ATTEMPTS_DEFAULT;
    }

    /** Only the other members that have retries left, or have succeeded, count towards the minimum. */
    private static boolean keepsMinimumWithout(StateTransaction txn, JobEntry entry, Task failed) {
        int attempts = attemptsMax(entry.job().getSpec().getRetry());
        long working = members(entry, failed.getGroup())
                .filter(task -> task.getIndex() != failed.getIndex())
                .filter(task -> task.getCountedFailures() < attempts
                        || task.getState() == TaskState.TASK_STATE_SUCCEEDED
                        || isStable(txn, task))
                .count();
        return working >= GroupSize.min(entry.group(failed.getGroup()).orElseThrow());
    }

    private static boolean isStable(StateTransaction txn, Task task) {
        return task.getStartedMillis() != 0
                && txn.timestampMillis() - task.getStartedMillis() >= JobLimits.TASK_STABLE_MILLIS;
    }

    private static Task.Builder next(StateTransaction txn, Task ended) {
        Task.Builder next = Tasks.pending(ended.getJobUid(), ended.getGroup(), ended.getIndex(), ended.getAttempt() + 1)
                .setSeniority(Seniorities.of(txn, ended))
                .setReason(FailedAttempts.ending(ended));
        return isStable(txn, ended)
                ? next
                : next.setFailures(ended.getFailures()).setCountedFailures(ended.getCountedFailures());
    }

    private static void restart(
            StateTransaction txn, Task ended, Task.Builder next, Optional<Allocation> kept, StoredOutput tail) {
        JobEntry entry = entry(txn, ended);
        if (entry.job().getStatus().getTaskRestarts() >= JobLimits.TASK_RESTARTS_MAX) {
            failJob(txn, ended, RetryDecision.TOO_MANY_TASK_RESTARTS, tail);
            return;
        }
        txn.add(new Change.TaskArchived(ended));
        Task open = txn.put(next);
        boolean stays = kept.filter(allocation -> InPlaceRestart.isUsable(txn, entry, allocation))
                .filter(allocation -> SpareFailover.bindCopy(txn, open, allocation))
                .isPresent();
        JobEdit edit = new JobEdit(txn, entry(txn, ended).job());
        edit.status().setTaskRestarts(edit.status().getTaskRestarts() + 1);
        if (!stays) {
            edit.job().setGeneration(edit.job().getGeneration() + 1);
        }
        String where = stays ? " starts there again" : " waits for a node";
        edit.taskRestarted(
                ended,
                Tasks.cut("attempt " + open.getAttempt() + where + ", after: " + FailedAttempts.ending(ended)),
                tail);
        edit.commit();
    }

    private static void failJob(StateTransaction txn, Task task, RetryDecision decision, StoredOutput tail) {
        String cause = "task " + Tasks.label(task) + " failed: " + FailedAttempts.ending(task);
        JobEdit edit = new JobEdit(txn, entry(txn, task).job());
        edit.terminate(Terminations.of(task));
        edit.taskFailed(task, FailedAttempts.ending(task), tail);
        edit.transition(JobTransition.GIVE_UP)
                .setFailures(edit.status().getFailures() + 1)
                .setPlannedStop(false)
                .setReason(Tasks.cut(decision.reason(cause)));
        edit.commit();
        Gang.abandon(txn, task.getJobUid(), cause);
    }

    /** Takes tasks from a job whose gang restarts in place, or the whole job if it cannot do without them. Other tasks are stopping already. */
    static void evictDuringRestart(StateTransaction txn, JobEntry entry, List<Task> tasks, String reason) {
        List<Task> running = tasks.stream()
                .filter(task -> goesOn(entry, task) && ElasticMembership.stays(task))
                .toList();
        if (!running.isEmpty() && !Evacuation.leave(txn, running, reason)) {
            JobAllocations.withdraw(txn, entry.job().getUid(), reason);
        }
    }

    /** Returns the first independent group that is below its minimum. */
    static Optional<TaskGroup> belowMinimum(JobEntry entry) {
        Map<String, Integer> sizes = new TreeMap<>();
        entry.independentTasks().stream()
                .filter(IndependentTasks::isMember)
                .forEach(task -> sizes.merge(task.getGroup(), 1, Integer::sum));
        return entry.job().getSpec().getGroupsList().stream()
                .filter(group ->
                        GroupSize.independent(group) && sizes.getOrDefault(group.getName(), 0) < GroupSize.min(group))
                .findFirst();
    }

    /** Begins or ends the wait for the tasks that such a group lacks, in a status that is about to be stored. */
    static void watchMinimum(StateTransaction txn, JobEntry entry, JobStatus.Builder status) {
        if (JobState.of(status) != JobState.RUNNING || belowMinimum(entry).isEmpty()) {
            status.clearReplaceUntilMillis();
        } else if (status.getReplaceUntilMillis() == 0) {
            status.setReplaceUntilMillis(txn.timeMillis() + JobLimits.REPLACEMENT_WAIT_MILLIS_MAX);
        }
    }

    /** Sends a running job back to the queue that has waited in vain for those tasks. That uses no attempt. */
    public static void requeue(StateTransaction txn, String uid) {
        TaskGroup group = belowMinimum(txn.state().job(uid).orElseThrow()).orElseThrow();
        Evacuation.whole(
                txn,
                uid,
                "group " + group.getName() + " has found no room for its minimum of "
                        + Words.counted(GroupSize.min(group), "task"));
    }

    private static Stream<Task> members(JobEntry entry, String group) {
        return entry.independentTasks().stream().filter(task -> task.getGroup().equals(group) && isMember(task));
    }

    private static boolean isMember(Task task) {
        return task.getState() != TaskState.TASK_STATE_PENDING
                && task.getState() != TaskState.TASK_STATE_FAILED
                && !task.getLeaving();
    }

    private static JobEntry entry(StateTransaction txn, Task task) {
        return txn.state().job(task.getJobUid()).orElseThrow();
    }
}
