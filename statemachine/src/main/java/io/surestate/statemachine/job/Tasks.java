package io.surestate.statemachine.job;

import io.surestate.api.Terminations;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.Invariants;

/** State transitions of single tasks. */
public final class Tasks {
    private Tasks() {}

    /** {@code group/index}. */
    public static String label(Task task) {
        return task.getGroup() + "/" + task.getIndex();
    }

    /** A new attempt's task. */
    static Task.Builder pending(String jobUid, String group, int index, int attempt) {
        return Task.newBuilder()
                .setJobUid(jobUid)
                .setGroup(group)
                .setIndex(index)
                .setAttempt(attempt)
                .setState(TaskState.TASK_STATE_PENDING);
    }

    /** Returns the attempt that a task has once its job is at this attempt. */
    public static int nextAttempt(JobEntry entry, Task task, int ofJob) {
        int own = task.getAttempt() + (task.getState() == TaskState.TASK_STATE_PENDING ? 0 : 1);
        return entry.isIndependent(task.getGroup()) ? own : Math.max(own, ofJob);
    }

    /** Sets a state that the table allows from the present one. */
    public static Task.Builder move(Task task, TaskState to) {
        Invariants.check(
                TaskTransitions.allowed(task.getState(), to),
                "task %s of %s goes from %s to %s",
                label(task),
                task.getJobUid(),
                task.getState(),
                to);
        return task.toBuilder().setState(to);
    }

    /** Assigns the allocation to the task. */
    public static void allocate(StateTransaction txn, Task task, Allocation allocation) {
        txn.put(move(task, TaskState.TASK_STATE_ALLOCATED)
                .clearReason()
                .clearEarlierRun()
                .setSeniority(allocation.getSeniority())
                .setNode(allocation.getNode())
                .setAllocationId(allocation.getId()));
    }

    /** Stops a task. Its allocation counts until the agent confirms the release. */
    static void stop(StateTransaction txn, Task task, String reason) {
        if (TaskTransitions.allowed(task.getState(), TaskState.TASK_STATE_STOPPING)) {
            txn.put(move(task, TaskState.TASK_STATE_STOPPING));
            releasing(txn, task, reason);
        }
    }

    /** Moves the allocation of an ending task to RELEASING. */
    static void releasing(StateTransaction txn, Task task, String reason) {
        txn.state()
                .allocation(task.getNode(), task.getAllocationId())
                .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND)
                .ifPresent(allocation -> txn.move(allocation, AllocationState.ALLOCATION_STATE_RELEASING, cut(reason)));
    }

    /** Ends a task without its agent's report. An allocation stays as it is. */
    static Task.Builder cancelled(StateTransaction txn, Task task) {
        return finished(txn, move(task, TaskState.TASK_STATE_CANCELLED));
    }

    private static Task.Builder finished(StateTransaction txn, Task.Builder task) {
        if (txn.hasLevel(FeatureLevels.END_CODES)) {
            task.setEndCodeValue(Terminations.of(task.build()).getCodeValue());
        }
        return task.clearExitState().setFinishedMillis(txn.timestampMillis());
    }

    /** Ends a placed task and frees its allocation. */
    public static Task end(StateTransaction txn, Task.Builder ended, Allocation allocation) {
        Task done = txn.put(finished(txn, ended));
        txn.release(allocation, done.getReason());
        return done;
    }

    public static String cut(String text) {
        if (text.length() <= ApiLimits.REASON_CHARS_MAX) {
            return text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(ApiLimits.REASON_CHARS_MAX - 1));
        return text.substring(0, ApiLimits.REASON_CHARS_MAX - (splitsPair ? 1 : 0));
    }
}
