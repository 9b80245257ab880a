package io.surestate.statemachine.job;

import io.surestate.api.v1.EarlierRun;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.function.Predicate;

/** Lets an interrupted job succeed instead of running again, if it turns out that its programs had succeeded. */
final class LateSuccess {
    private static final String REASON = "it had succeeded before its node came back";

    private LateSuccess() {}

    /** Finishes a job whose tasks have all ended, if they did its work in spite of an interruption. Returns whether it has. */
    static boolean concludes(StateTransaction txn, JobEntry entry) {
        if (!txn.hasLevel(FeatureLevels.LATE_EXITS) || !isInterrupted(entry)) {
            return false;
        }
        List<Task> ran = entry.gangTasks().stream()
                .filter(task -> task.getState() != TaskState.TASK_STATE_PENDING && !task.getLeaving())
                .toList();
        if (!isDone(entry, ran, task -> task.getState() == TaskState.TASK_STATE_SUCCEEDED)) {
            return false;
        }
        finish(txn, entry);
        return true;
    }

    /** Lets the next attempt of a task remember where this one ran, if its gang has lost a node. */
    static Task.Builder remember(StateTransaction txn, JobEntry entry, Task ended, Task.Builder next) {
        if (txn.hasLevel(FeatureLevels.LATE_EXITS)
                && lostNode(entry)
                && !ended.getNode().isEmpty()
                && !ended.getLeaving()
                && !entry.isIndependent(ended.getGroup())) {
            next.getEarlierRunBuilder()
                    .setNode(ended.getNode())
                    .setAllocationId(ended.getAllocationId())
                    .setSucceeded(ended.getState() == TaskState.TASK_STATE_SUCCEEDED);
        }
        return next;
    }

    /** Takes a node's report on an allocation that was released without it. */
    static void reported(StateTransaction txn, String node, TaskReport report) {
        if (txn.hasLevel(FeatureLevels.LATE_EXITS) && TaskReports.exitOf(report) == TaskState.TASK_STATE_SUCCEEDED) {
            TaskRef ref = report.getTask();
            txn.state()
                    .job(ref.getJobUid())
                    .filter(LateSuccess::isInterrupted)
                    .ifPresent(entry -> entry.task(ref.getGroup(), ref.getIndex())
                            .ifPresent(task -> succeeded(txn, entry, task, node, report.getAllocationId())));
        }
    }

    private static void succeeded(StateTransaction txn, JobEntry entry, Task task, String node, String allocationId) {
        EarlierRun earlier = task.getEarlierRun();
        JobPhase phase = entry.job().getStatus().getPhase();
        boolean waits = phase == JobPhase.JOB_PHASE_PENDING || phase == JobPhase.JOB_PHASE_NOMINATED;
        if (task.getState() == TaskState.TASK_STATE_LOST
                && task.getNode().equals(node)
                && task.getAllocationId().equals(allocationId)) {
            txn.put(asSucceeded(txn, task));
        } else if (waits
                && earlier.getNode().equals(node)
                && earlier.getAllocationId().equals(allocationId)) {
            txn.put(task.toBuilder().setEarlierRun(earlier.toBuilder().setSucceeded(true)));
            finishWaiting(txn, LiveJobs.entry(txn, entry.job()));
        }
    }

    /** The tasks take over their earlier nodes and allocations, by which their logs and results are found. */
    private static void finishWaiting(StateTransaction txn, JobEntry entry) {
        List<Task> ran = entry.tasks().stream().filter(Task::hasEarlierRun).toList();
        Predicate<Task> succeeded = task -> task.getEarlierRun().getSucceeded();
        if (isDone(entry, ran, succeeded)) {
            ran.stream()
                    .filter(succeeded)
                    .forEach(task -> txn.put(asSucceeded(txn, task)
                            .setNode(task.getEarlierRun().getNode())
                            .setAllocationId(task.getEarlierRun().getAllocationId())));
            finish(txn, entry);
        }
    }

    private static Task.Builder asSucceeded(StateTransaction txn, Task task) {
        return task.toBuilder()
                .clearEarlierRun()
                .setState(TaskState.TASK_STATE_SUCCEEDED)
                .setEndCode(EndCode.END_CODE_COMPLETED)
                .setReason(REASON)
                .setFinishedMillis(txn.timestampMillis());
    }

    /** After a planned stop the leader alone proves nothing, since a script may exit with 0 when its other tasks are stopped. */
    private static boolean isDone(JobEntry entry, List<Task> ran, Predicate<Task> succeeded) {
        return (!ran.isEmpty() && ran.stream().allMatch(succeeded))
                || (lostNode(entry) && ran.stream().filter(succeeded).anyMatch(task -> Gang.isLeader(entry, task)));
    }

    private static boolean isInterrupted(JobEntry entry) {
        JobStatus status = entry.job().getStatus();
        EndCode code = status.getTermination().getCode();
        return status.getPhase() != JobPhase.JOB_PHASE_RUNNING
                && status.getPhase() != JobPhase.JOB_PHASE_CANCELLING
                && !status.getCheckpointHistory().hasRequestedStep()
                && (lostNode(entry) || code == EndCode.END_CODE_PREEMPTED || code == EndCode.END_CODE_MOVED);
    }

    private static boolean lostNode(JobEntry entry) {
        return entry.job().getStatus().getTermination().getCode() == EndCode.END_CODE_NODE_FAILED;
    }

    private static void finish(StateTransaction txn, JobEntry entry) {
        if (entry.hasIndependent() && (entry.runsIndependent() || entry.state().restartsInPlace())) {
            JobEdit edit = new JobEdit(txn, entry.job());
            edit.transition(JobTransition.COMPLETE_LATE).setNotBeforeMillis(0);
            new Gang().terminate(txn, edit.commit().getUid(), "the gang has succeeded");
            return;
        }
        if (!JobTransition.SUCCEED_LATE.isAllowedFor(entry.job())) {
            JobAllocations.withdraw(txn, entry.job().getUid(), "the job has succeeded");
        }
        new GangEnd().finish(txn, LiveJobs.entry(txn, entry.job()), JobTransition.SUCCEED_LATE);
    }
}
