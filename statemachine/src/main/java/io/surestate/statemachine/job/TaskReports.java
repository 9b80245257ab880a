package io.surestate.statemachine.job;

import io.surestate.api.Terminations;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.NodeStarts;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Applies agents' task status reports. Reports for unknown allocations or stale epochs are ignored. */
public final class TaskReports {
    private final Gang gang = new Gang();

    /**
     * Applies one node's reports in order, then updates each affected gang once. Returns the allocations that are
     * unknown or have another epoch.
     */
    public List<String> apply(StateTransaction txn, String node, List<TaskReport> reports) {
        List<String> stale = new ArrayList<>();
        TreeMap<String, Boolean> startedBefore = new TreeMap<>();
        for (TaskReport report : reports) {
            Optional<Allocation> allocation = meant(txn, node, report);
            Optional<JobEntry> job = allocation.flatMap(alloc -> jobOf(txn, alloc));
            if (allocation.isEmpty()) {
                stale.add(report.getAllocationId());
                LateSuccess.reported(txn, node, report);
            } else if (job.isPresent()) {
                startedBefore.putIfAbsent(job.get().job().getUid(), job.get().allStarted());
                apply(txn, allocation.get(), report);
            } else if (TaskTransitions.isFinal(report.getState())) {
                txn.release(allocation.get(), Tasks.cut(report.getReason()));
                if (report.getAttached()) {
                    RetainedAttachments.retain(txn, allocation.get());
                }
            }
        }
        // A late success may have ended a job whose independent task is among the reports.
        startedBefore.keySet().removeIf(uid -> txn.state().job(uid).isEmpty());
        startedBefore.forEach((uid, started) -> gang.settle(txn, uid, started));
        return stale;
    }

    /** Marks tasks lost and frees their allocations, without an agent's report. One whose program is known to have exited keeps that result. */
    public void lose(StateTransaction txn, List<Allocation> allocations, String reason) {
        TreeMap<String, Boolean> startedBefore = new TreeMap<>();
        for (Allocation alloc : allocations) {
            Optional<JobEntry> job = jobOf(txn, alloc);
            if (job.isEmpty()) {
                txn.release(alloc, reason);
                continue;
            }
            startedBefore.putIfAbsent(job.get().job().getUid(), job.get().allStarted());
            Task task = taskOf(txn, alloc);
            boolean exited =
                    txn.hasLevel(FeatureLevels.LATE_EXITS) && task.getExitState() != TaskState.TASK_STATE_UNSPECIFIED;
            Task.Builder ended = Tasks.move(task, exited ? task.getExitState() : TaskState.TASK_STATE_LOST);
            gang.endedWithNode(
                    txn, Tasks.end(txn, ended.setReason(exited ? "it had exited; " + reason : reason), alloc));
        }
        startedBefore.forEach((uid, started) -> gang.settle(txn, uid, started));
    }

    /** Returns SUCCEEDED or FAILED if the task has ended by itself, whether or not its node has released it, and else UNSPECIFIED. */
    public static TaskState exitOf(TaskReport report) {
        TaskState state = TaskTransitions.isFinal(report.getState()) ? report.getState() : report.getExitState();
        return state == TaskState.TASK_STATE_SUCCEEDED || state == TaskState.TASK_STATE_FAILED
                ? state
                : TaskState.TASK_STATE_UNSPECIFIED;
    }

    /** Whether a process may be running: the allocation is a task's and BOUND or RELEASING. */
    public static boolean mayRun(Allocation allocation) {
        return allocation.hasTask()
                && (allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                        || allocation.getState() == AllocationState.ALLOCATION_STATE_RELEASING);
    }

    private static Optional<Allocation> meant(StateTransaction txn, String node, TaskReport report) {
        return txn.state()
                .allocation(node, report.getAllocationId())
                .filter(allocation -> allocation.getEpoch() == report.getEpoch())
                .filter(TaskReports::mayRun)
                .filter(allocation -> !report.hasTask() || allocation.getTask().equals(report.getTask()));
    }

    private void apply(StateTransaction txn, Allocation allocation, TaskReport report) {
        Task before = taskOf(txn, allocation);
        Task.Builder after = before.toBuilder();
        if (report.getCheckpointStep() > before.getCheckpointStep()
                && !Rollbacks.isStale(jobOf(txn, allocation).orElseThrow().job(), report)) {
            after.setCheckpointStep(report.getCheckpointStep());
        }
        // An agent that has just started has neither, until it has listed the directory.
        if (txn.hasLevel(FeatureLevels.ROLLBACKS)
                && (report.getKeptStepsCount() > 0 || report.getCheckpointStep() > 0)) {
            after.clearKeptSteps().addAllKeptSteps(report.getKeptStepsList());
        }
        if (txn.hasLevel(FeatureLevels.CHECKPOINT_LOCATIONS) && report.getPid() > 0) {
            after.setCheckpointSignalUnhandled(report.getCheckpointSignalUnhandled());
        }
        // An agent that has just started has yet to look.
        if (txn.hasLevel(FeatureLevels.CHECKPOINT_LOCATIONS) && report.getLocalFileSystem() != 0) {
            after.setLocalFileSystem(report.getLocalFileSystem());
        }
        boolean moves = TaskTransitions.reportable(report.getState())
                && TaskTransitions.allowed(before.getState(), report.getState());
        if (moves) {
            move(txn, after, report);
        } else if (report.getPid() > 0 && report.getState() == before.getState()) {
            after.setPid(report.getPid());
        }
        if (moves && TaskTransitions.isFinal(report.getState())) {
            boolean denied = report.getDenied() && txn.hasLevel(FeatureLevels.DENIED_TASKS_FAIL_JOB);
            if (report.hasUsage() && txn.hasLevel(FeatureLevels.TASK_USAGE)) {
                after.setUsage(report.getUsage());
            }
            if (report.hasSteps() && txn.hasLevel(FeatureLevels.STEP_RECORDS)) {
                after.setSteps(report.getSteps());
            }
            if (txn.hasLevel(FeatureLevels.NODE_HEALTH)) {
                PrologFailures.reported(txn, jobOf(txn, allocation).orElseThrow(), after, report);
            }
            if (txn.hasLevel(FeatureLevels.END_CODES)) {
                after.setEndCodeValue(Terminations.of(report).getCodeValue());
            }
            Task ended = Tasks.end(txn, after, allocation);
            if (report.getAttached()) {
                RetainedAttachments.retain(txn, allocation);
            }
            if (before.getExitState() == TaskState.TASK_STATE_UNSPECIFIED) {
                countStart(txn, ended, allocation, denied);
            }
            gang.ended(txn, ended, allocation, denied, report.getOutputTail());
        } else if (isNewExit(txn, before, report)) {
            if (txn.hasLevel(FeatureLevels.LATE_EXITS)) {
                after.setExitCode(report.getExitCode()).setSignal(report.getSignal());
            }
            exited(txn, txn.put(after.setExitState(report.getExitState())), allocation, report);
        } else if (!after.build().equals(before)) {
            txn.put(after);
            if (after.getState() == TaskState.TASK_STATE_STOPPING) {
                Tasks.releasing(txn, before, after.getReason());
            }
        }
    }

    private static boolean isNewExit(StateTransaction txn, Task before, TaskReport report) {
        return txn.hasLevel(FeatureLevels.PROGRAM_TIME)
                && before.getExitState() == TaskState.TASK_STATE_UNSPECIFIED
                && !TaskTransitions.isFinal(before.getState())
                && (report.getState() == TaskState.TASK_STATE_RUNNING
                        || report.getState() == TaskState.TASK_STATE_STARTING)
                && (report.getExitState() == TaskState.TASK_STATE_SUCCEEDED
                        || report.getExitState() == TaskState.TASK_STATE_FAILED);
    }

    /** The gang acts on a program's exit at once. The task keeps its allocation until its node has released it. */
    private void exited(StateTransaction txn, Task task, Allocation allocation, TaskReport report) {
        TaskReport last = report.toBuilder().setState(report.getExitState()).build();
        Task.Builder result = task.toBuilder()
                .setUsage(report.getUsage())
                .setEndCodeValue(Terminations.of(last).getCodeValue())
                .setFinishedMillis(txn.timestampMillis());
        move(txn, result, last);
        countStart(txn, result.build(), allocation, report.getDenied());
        // An independent task restarts only once its node has released it.
        if (!task.getLeaving() && !jobOf(txn, allocation).orElseThrow().isIndependent(task.getGroup())) {
            gang.ended(txn, result.build(), allocation, report.getDenied(), report.getOutputTail());
        }
    }

    private static void countStart(StateTransaction txn, Task ended, Allocation allocation, boolean denied) {
        if (!denied && txn.hasLevel(FeatureLevels.FAILED_NODES) && !DataSetRefusals.isRefused(txn, ended)) {
            NodeStarts.ended(txn, jobOf(txn, allocation).orElseThrow().job(), ended, allocation);
        }
    }

    private static void move(StateTransaction txn, Task.Builder task, TaskReport report) {
        TaskState to = report.getState();
        task.setState(to);
        if (!task.getLeaving()) {
            // The stop reason is more useful than the exit status.
            task.setReason(Tasks.cut(report.getReason()));
        }
        if (report.getPid() > 0) {
            task.setPid(report.getPid());
        }
        boolean ran =
                to == TaskState.TASK_STATE_RUNNING || to == TaskState.TASK_STATE_SUCCEEDED || ranAndFailed(txn, report);
        if (ran && task.getStartedMillis() == 0) {
            task.setStartedMillis(Math.max(1, txn.timestampMillis()));
        }
        if (TaskTransitions.isFinal(to)) {
            task.setExitCode(report.getExitCode()).setSignal(report.getSignal());
        }
    }

    private static boolean ranAndFailed(StateTransaction txn, TaskReport report) {
        return txn.hasLevel(FeatureLevels.START_BEFORE_FAILURE)
                && report.getState() == TaskState.TASK_STATE_FAILED
                && report.getPid() > 0
                && !Terminations.isStartFailure(Terminations.of(report));
    }

    /** The live job whose current attempt owns this allocation; none after a forced cancel. */
    private static Optional<JobEntry> jobOf(StateTransaction txn, Allocation allocation) {
        TaskRef ref = allocation.getTask();
        return txn.state()
                .job(ref.getJobUid())
                .filter(job -> job.task(ref.getGroup(), ref.getIndex())
                        .filter(task -> task.getAttempt() == ref.getAttempt())
                        .isPresent());
    }

    private static Task taskOf(StateTransaction txn, Allocation allocation) {
        TaskRef ref = allocation.getTask();
        return jobOf(txn, allocation)
                .flatMap(job -> job.task(ref.getGroup(), ref.getIndex()))
                .orElseThrow();
    }
}
