package io.surestate.statemachine.job;

import io.surestate.api.task.KeptSteps;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Checkpoint;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.StoredOutput;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.Backoff;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;

/**
 * Decides what happens to a job when its tasks start, end or must stop. The tasks of a job, except for
 * {@link IndependentTasks}, form a gang, which starts
 * together and fails together. This class runs during apply.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>A job's state changes only by a {@code JobTransition}.
 *   <li>A task that fails ends the attempt and stops the others. An elastic gang above its minimum can go on without a
 *       task that is lost or preempted.
 *   <li>The next attempt begins only after every task of the last one has ended.
 *   <li>A task that is asked to stop keeps its resources until its end is certain, even if its job is removed by force.
 *   <li>A checkpoint step is committed only when the whole gang has it.
 * </ul>
 *
 * <p>When an agent reports a failed task, {@code TaskReports} records its end and calls this class. {@code
 * FailedAttempts} counts the failure, decides whether the job is retried, and stops the other tasks. Their agents
 * report those ends in later entries. After the reports of each command, {@link #settle} looks at the whole gang. Once
 * no task is left, {@code GangEnd} finishes the job, or prepares its next attempt with a backoff.
 */
public final class Gang {
    private final GangEnd end = new GangEnd();

    /**
     * Handles a task that has just reached a terminal state.
     *
     * @param denied whether the node's configuration does not permit the task
     * @param tail is the end of its output, if its agent has reported that
     */
    void ended(StateTransaction txn, Task task, Allocation had, boolean denied, StoredOutput tail) {
        if (IndependentTasks.goesOn(entry(txn, task.getJobUid()), task)) {
            IndependentTasks.ended(txn, task, Optional.of(had), denied, tail);
        } else {
            ended(txn, task, denied, tail, task.getState() == TaskState.TASK_STATE_LOST);
        }
    }

    /** @param lost whether the gang must do without the task's place on its node */
    private static void ended(StateTransaction txn, Task task, boolean denied, StoredOutput tail, boolean lost) {
        JobEdit.withdrawGrowth(txn, task.getJobUid(), "a task of the gang has ended");
        JobEntry entry = entry(txn, task.getJobUid());
        if (entry.state() == JobState.RUNNING) {
            endedWhileRunning(txn, withStart(txn, entry, task), task, denied, tail);
            if (lost && entry(txn, task.getJobUid()).state() == JobState.RUNNING) {
                // The gang goes on without the node, because it is elastic or the task had succeeded.
                NodeWaits.end(txn, entry(txn, task.getJobUid()).job(), task.getNode());
            }
        } else if (lost && entry.state() == JobState.RESTARTING_IN_PLACE) {
            InPlaceRestart.alsoLost(txn, task);
        } else if (lost && entry.state() == JobState.RESTARTING) {
            SpareFailover.alsoLost(txn, task);
        }
    }

    /** Handles a task whose node is gone, also if its program had exited before. */
    void endedWithNode(StateTransaction txn, Task task) {
        if (IndependentTasks.goesOn(entry(txn, task.getJobUid()), task)) {
            NodeWaits.end(txn, entry(txn, task.getJobUid()).job(), task.getNode());
            IndependentTasks.ended(txn, task, Optional.empty(), false, StoredOutput.getDefaultInstance());
        } else {
            ended(txn, task, false, StoredOutput.getDefaultInstance(), true);
        }
    }

    /** Records a start that came in the same command as a failure, after which the job no longer runs. */
    private static JobEntry withStart(StateTransaction txn, JobEntry entry, Task ended) {
        if (txn.hasLevel(FeatureLevels.START_BEFORE_FAILURE)
                && ended.getState() == TaskState.TASK_STATE_FAILED
                && entry.job().getStatus().getRunStartedMillis() == 0
                && entry.allStarted()) {
            started(txn, entry);
        }
        return entry(txn, ended.getJobUid());
    }

    private static void endedWhileRunning(
            StateTransaction txn, JobEntry entry, Task task, boolean denied, StoredOutput tail) {
        if (task.getLeaving()) {
            var _ = ElasticMembership.left(txn, task, task.getReason());
        } else if (DataSetRefusals.isRefused(txn, task)) {
            DataSetRefusals.refused(txn, entry, task);
        } else if (task.getState() == TaskState.TASK_STATE_FAILED) {
            FailedAttempts.taskFailed(txn, entry.job(), task, denied, tail);
        } else if (task.getState() != TaskState.TASK_STATE_SUCCEEDED && ElasticMembership.canDoWithout(entry, task)) {
            SpareFailover.rejoin(
                    txn, ElasticMembership.left(txn, task, Tasks.cut("lost: " + task.getReason())), task.getNode());
        } else if (txn.hasLevel(FeatureLevels.NODE_HEALTH) && task.getProlog() == PrologResult.PROLOG_RESULT_FAILED) {
            FailedAttempts.prologFailed(txn, entry.job(), task);
        } else if (task.getState() != TaskState.TASK_STATE_SUCCEEDED) {
            FailedAttempts.taskLost(txn, entry.job(), task);
        } else if (txn.hasLevel(FeatureLevels.BATCH_JOBS) && !entry.allFinal() && isLeader(entry, task)) {
            complete(txn, entry.job(), "the leader task succeeded");
        }
    }

    static boolean isLeader(JobEntry entry, Task task) {
        return task.getIndex() == 0
                && entry.group(task.getGroup()).orElseThrow().getLeader();
    }

    private static void complete(StateTransaction txn, Job job, String reason) {
        JobEdit edit = new JobEdit(txn, job);
        edit.transition(JobTransition.COMPLETE);
        edit.commit();
        stop(txn, job.getUid(), reason);
    }

    /** Updates checkpoint, start and end of the job after all reports of a command are applied. */
    public void settle(StateTransaction txn, String uid, boolean startedBefore) {
        commitCheckpoint(txn, entry(txn, uid));
        JobEntry entry = entry(txn, uid);
        boolean starts = !startedBefore && entry.allStarted() && phase(entry) == JobPhase.JOB_PHASE_RUNNING;
        if (starts) {
            started(txn, entry);
        }
        if (entry.allFinal() && !entry.hasGang() && entry.job().getStatus().getReplaceUntilMillis() != 0) {
            // Nothing runs that could wait for the missing tasks.
            IndependentTasks.requeue(txn, uid);
        }
        if (entry.allFinal()) {
            PrologFailures.attemptEnded(txn, entry);
            if (!LateSuccess.concludes(txn, entry(txn, uid))) {
                Rollbacks.attemptEnded(txn, entry(txn, uid));
                conclude(txn, entry(txn, uid));
            }
        } else if (txn.hasLevel(FeatureLevels.PROGRAM_TIME) && hasSucceeded(entry)) {
            complete(txn, entry(txn, uid).job(), "all tasks succeeded");
        } else if (starts) {
            CheckpointDirectories.refuseUnshared(txn, entry(txn, uid));
        }
    }

    /** Whether only the release of tasks that have exited keeps a running job from succeeding. */
    private static boolean hasSucceeded(JobEntry entry) {
        return JobTransition.COMPLETE.isAllowedFor(entry.job())
                && entry.hasGang()
                && entry.allStarted()
                && entry.gangTasks().stream()
                        .allMatch(task -> task.getExitState() == TaskState.TASK_STATE_SUCCEEDED
                                || task.getState() == TaskState.TASK_STATE_SUCCEEDED
                                || task.getState() == TaskState.TASK_STATE_PENDING);
    }

    /** Stops running tasks, ends pending ones and withdraws nominations. */
    public void terminate(StateTransaction txn, String uid, String reason) {
        abandon(txn, uid, reason);
        settle(txn, uid, true);
    }

    /** Does the same for a caller that settles the job afterwards. */
    static void abandon(StateTransaction txn, String uid, String reason) {
        JobAllocations.release(txn, uid, reason);
        for (Task task : entry(txn, uid).tasks()) {
            if (task.getState() == TaskState.TASK_STATE_PENDING) {
                txn.put(Tasks.cancelled(txn, task));
            }
        }
        stop(txn, uid, reason);
    }

    /** Finishes the job at once. Its allocations count until their agents confirm the release. */
    public void remove(StateTransaction txn, String uid) {
        JobAllocations.release(txn, uid, "job removed by force");
        for (Task task : entry(txn, uid).tasks()) {
            if (!TaskTransitions.isFinal(task.getState())) {
                Tasks.releasing(txn, task, "job removed by force; its tasks may still run");
                txn.put(Tasks.cancelled(txn, task).setReason("removed by force; it may still run"));
            }
        }
        settle(txn, uid, true);
    }

    /**
     * Preempts a task of a running gang. An elastic gang shrinks if the task may leave; otherwise the whole gang is stopped
     * and requeued.
     */
    public void preempt(StateTransaction txn, TaskRef allocation, String reason) {
        JobEntry entry = entry(txn, allocation.getJobUid());
        Task task = entry.task(allocation.getGroup(), allocation.getIndex()).orElseThrow();
        if (!JobTransition.EVICT.isAllowedFor(entry.job())) {
            IndependentTasks.evictDuringRestart(txn, entry, List.of(task), reason);
            return;
        }
        if (ElasticMembership.mayLeave(txn, entry, task)) {
            ElasticMembership.preempt(txn, task, reason);
        } else {
            preempt(txn, entry.job(), reason);
        }
    }

    /** Stops a running gang whole and requeues it. */
    static void preempt(StateTransaction txn, Job job, String reason) {
        JobEdit edit = new JobEdit(txn, job);
        evict(edit, "preempted: " + reason).setPreemptions(job.getStatus().getPreemptions() + 1);
        edit.terminate(EndCode.END_CODE_PREEMPTED);
        edit.event(JobEventKind.JOB_EVENT_KIND_PREEMPTED, Tasks.cut(reason));
        edit.commit();
        stop(txn, job.getUid(), "preempted: " + reason);
    }

    /** Stops a running gang for a planned migration. */
    static void move(StateTransaction txn, Job job, String reason) {
        JobEdit edit = new JobEdit(txn, job);
        evict(edit, "moves: " + reason).setMoves(job.getStatus().getMoves() + 1);
        edit.terminate(EndCode.END_CODE_MOVED);
        edit.event(JobEventKind.JOB_EVENT_KIND_MOVED, Tasks.cut(reason));
        edit.commit();
        stop(txn, job.getUid(), "moves: " + reason);
    }

    private static JobStatus.Builder evict(JobEdit edit, String cause) {
        RetryDecision decision = RetryDecision.RETRY.within(edit.job().getSpec());
        return edit.transition(decision.retries() ? JobTransition.EVICT : JobTransition.GIVE_UP)
                .setPlannedStop(true)
                .setNotBeforeMillis(0)
                .setReason(Tasks.cut(decision.reason(cause)));
    }

    public static void stop(StateTransaction txn, String uid, String reason) {
        for (Task task : entry(txn, uid).tasks()) {
            Tasks.stop(txn, task, reason);
        }
    }

    /** Stops all tasks but the independent ones. */
    static void stopGang(StateTransaction txn, String uid, String reason) {
        entry(txn, uid).gangTasks().forEach(task -> Tasks.stop(txn, task, reason));
    }

    /** A member that has a later step lacks this one, unless it lists it or has more steps than it can list. */
    private static boolean hasSkipped(Task task, long step) {
        KeptSteps kept = KeptSteps.of(task);
        return task.getCheckpointStep() > step
                && !task.getLeaving()
                && !kept.steps().isEmpty()
                && !kept.steps().contains(step)
                && !(kept.truncated() && kept.steps().get(0) > step);
    }

    private static void commitCheckpoint(StateTransaction txn, JobEntry entry) {
        Job job = entry.job();
        boolean counts = phase(entry) == JobPhase.JOB_PHASE_RUNNING || phase(entry) == JobPhase.JOB_PHASE_RESTARTING;
        long step = entry.commonStep();
        if (!counts || step <= job.getStatus().getCheckpoint().getStep()) {
            return;
        }
        if (txn.hasLevel(FeatureLevels.SKIPPED_STEPS)
                && entry.tasks().stream().anyMatch(task -> hasSkipped(task, step))) {
            return;
        }
        JobEdit edit = new JobEdit(txn, job);
        Checkpoint checkpoint = Checkpoint.newBuilder()
                .setStep(step)
                .setCommittedMillis(txn.timestampMillis())
                .setAttempt(job.getStatus().getAttempt())
                .build();
        if (txn.hasLevel(FeatureLevels.ROLLBACKS)) {
            CheckpointCommits.add(edit.status(), checkpoint);
        }
        edit.status()
                // A failure that is being handled came after the checkpoint.
                .setFailuresSinceCheckpoint(
                        phase(entry) == JobPhase.JOB_PHASE_RUNNING
                                ? 0
                                : Math.min(1, job.getStatus().getFailuresSinceCheckpoint()))
                .setCheckpoint(checkpoint);
        CheckpointDirectories.record(txn, entry, edit);
        edit.event(JobEventKind.JOB_EVENT_KIND_CHECKPOINT_COMMITTED, "step " + step);
        edit.commit();
    }

    private static void started(StateTransaction txn, JobEntry entry) {
        Job job = entry.job();
        JobEdit edit = new JobEdit(txn, job);
        if (job.getStatus().getStartedMillis() == 0) {
            edit.status().setStartedMillis(txn.timestampMillis());
        }
        if (job.getStatus().getRunStartedMillis() == 0) {
            // Tasks that join later do not begin another run.
            edit.status().setRunStartedMillis(Math.max(1, txn.timestampMillis()));
            if (txn.hasLevel(FeatureLevels.ACCOUNTING_TIMES)) {
                edit.status().setRunStartedClusterMillis(txn.timeMillis());
            }
            NodeWaits.beginWithRun(txn, entry, edit.status());
            if (txn.hasLevel(FeatureLevels.PROGRAM_TIME) && job.getStatus().getExpiresMillis() != 0) {
                edit.status().setExpiresMillis(txn.timeMillis() + job.getSpec().getTimeLimitMillis());
            }
        }
        CheckpointDirectories.record(txn, entry, edit);
        edit.event(JobEventKind.JOB_EVENT_KIND_STARTED, "all tasks run");
        edit.commit();
    }

    private void conclude(StateTransaction txn, JobEntry entry) {
        switch (entry.state()) {
            case RUNNING, COMPLETING -> end.finish(txn, entry, JobTransition.END_SUCCEEDED);
            case FAILING -> end.finish(txn, entry, JobTransition.END_FAILED);
            case CANCELLING -> end.finish(txn, entry, JobTransition.END_CANCELLED);
            case RESTARTING, RESTARTING_IN_PLACE -> end.nextAttempt(txn, entry, notBefore(txn, entry.job()));
            default -> throw new IllegalStateException("all tasks are over in state " + entry.state());
        }
    }

    /** Backoff applies only if a failure ended the attempt, and counts from the end of the last task, or in place from the failure. */
    private static long notBefore(StateTransaction txn, Job job) {
        if (JobState.of(job).restartsInPlace()) {
            long since = job.getStatus().getNotBeforeMillis();
            return since > txn.timeMillis() ? since : 0;
        }
        return job.getStatus().getNotBeforeMillis() == 0
                ? 0
                : txn.timeMillis()
                        + Backoff.millis(txn, job.getUid(), job.getSpec().getRetry(), job.getStatus());
    }

    private static JobPhase phase(JobEntry entry) {
        return entry.job().getStatus().getPhase();
    }

    private static JobEntry entry(StateTransaction txn, String uid) {
        return txn.state().job(uid).orElseThrow();
    }
}
