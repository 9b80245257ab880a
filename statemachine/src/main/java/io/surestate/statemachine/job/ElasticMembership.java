package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ShrinkOrder;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Removes tasks from an elastic gang that keeps running. */
public final class ElasticMembership {
    private static final String PREEMPTED = "preempted: ";

    private ElasticMembership() {}

    /** Returns whether the group can shrink, and stays at or above its minimum without this task. */
    static boolean canDoWithout(JobEntry entry, Task task) {
        TaskGroup group = entry.group(task.getGroup()).orElseThrow();
        return canShrink(entry, group)
                && staying(entry, group).stream()
                                .filter(other -> other.getIndex() != task.getIndex())
                                .count()
                        >= GroupSize.min(group);
    }

    /** Returns whether the group is elastic, and has no finished task whose work could not be redone. Independent tasks share no work. */
    public static boolean canShrink(JobEntry entry, TaskGroup group) {
        return GroupSize.elastic(group)
                && (GroupSize.independent(group)
                        || entry.tasks().stream()
                                .filter(task -> task.getGroup().equals(group.getName()))
                                .noneMatch(task -> task.getState() == TaskState.TASK_STATE_SUCCEEDED));
    }

    /** Returns whether a planned change may take this task from a gang that goes on. The other tasks meet at a group's first one. */
    static boolean mayLeave(StateTransaction txn, JobEntry entry, Task task) {
        return canDoWithout(entry, task)
                && !(txn.hasLevel(FeatureLevels.SAFE_SHRINKING) && includeFirst(entry, List.of(task), group -> true));
    }

    /** Returns whether one of these tasks is the first of an elastic group of the gang that passes the test. */
    public static boolean includeFirst(JobEntry entry, List<Task> tasks, Predicate<TaskGroup> selected) {
        return entry.job().getSpec().getGroupsList().stream()
                .filter(group -> GroupSize.elastic(group) && !GroupSize.independent(group) && selected.test(group))
                .flatMap(group -> staying(entry, group).stream().limit(1))
                .anyMatch(first -> tasks.stream()
                        .anyMatch(task -> task.getIndex() == first.getIndex()
                                && task.getGroup().equals(first.getGroup())));
    }

    /** Stops a preempted task for good. */
    static void preempt(StateTransaction txn, Task task, String reason) {
        leave(txn, task, Tasks.cut(PREEMPTED + reason), FeatureLevels.FAILURE_AFTER_PREEMPTION);
    }

    /** Returns whether a preemption is taking this task from a gang that goes on. */
    public static boolean leavesByPreemption(Task task) {
        return task.getLeaving() && task.getReason().startsWith(PREEMPTED);
    }

    /** Stops a task for good; its gang goes on. */
    static void leave(StateTransaction txn, Task task, String reason) {
        leave(txn, task, reason, FeatureLevels.SAFE_SHRINKING);
    }

    /** From the feature level {@code excusedFrom}, a failure that the loss may cause uses no attempt. */
    private static void leave(StateTransaction txn, Task task, String reason, int excusedFrom) {
        Task leaving = txn.put(
                Tasks.move(task, TaskState.TASK_STATE_STOPPING).setLeaving(true).setReason(reason));
        Tasks.releasing(txn, leaving, reason);
        JobEdit edit = edit(txn, task);
        edit.job().setGeneration(edit.job().getGeneration() + 1);
        edit.commit();
        if (txn.hasLevel(excusedFrom)
                && !txn.state().job(task.getJobUid()).orElseThrow().isIndependent(task.getGroup())) {
            JobEdit excuse = edit(txn, task);
            excuse.status().setPreemptedUntilMillis(txn.timeMillis() + JobLimits.FAILURE_AFTER_PREEMPTION_MILLIS_MAX);
            excuse.commit();
        }
    }

    /** Removes an ended task from the gang and returns its next attempt, which may join later. */
    static Task left(StateTransaction txn, Task over, String reason) {
        JobEdit edit = edit(txn, over);
        boolean ownAttempts = txn.hasLevel(FeatureLevels.TASK_ATTEMPTS);
        int attempt = (ownAttempts ? over.getAttempt() : edit.status().getAttempt()) + 1;
        edit.event(JobEventKind.JOB_EVENT_KIND_LEFT, over, reason);
        edit.job().setGeneration(edit.job().getGeneration() + 1);
        if (ownAttempts) {
            edit.status().setTaskRestarts(edit.status().getTaskRestarts() + 1);
        } else {
            edit.status().setAttempt(attempt);
        }
        BrokenSlices.watch(txn, edit, over);
        edit.commit();
        txn.add(new Change.TaskArchived(over));
        return txn.put(Tasks.pending(over.getJobUid(), over.getGroup(), over.getIndex(), attempt)
                .setSeniority(Seniorities.of(txn, over))
                .setReason(reason));
    }

    /**
     * Stops the tasks beyond the desired count, in whole slices.
     *
     * @param fewestDomains whether they leave in the {@link ShrinkOrder}, instead of the last ones
     */
    public static void shrink(
            StateTransaction txn, JobEntry entry, TaskGroup group, boolean fewestDomains, String reason) {
        int size = Math.max(1, group.getTopology().getSliceTasks());
        List<Task> staying = staying(entry, group);
        List<Integer> slices =
                staying.stream().map(task -> task.getIndex() / size).distinct().toList();
        int wanted = Math.min(slices.size(), GroupSize.target(group) / size);
        List<Integer> surplus = fewestDomains
                ? ShrinkOrder.of(txn.state(), group, nodes(entry, group)).subList(0, slices.size() - wanted)
                : slices.subList(wanted, slices.size());
        for (Task task : staying) {
            if (surplus.contains(task.getIndex() / size)) {
                leave(txn, task, reason);
                if (fewestDomains && group.getTopology().getSliceTasks() > 0) {
                    SpareFailover.releaseOfSlice(txn, entry, task);
                }
            }
        }
    }

    /** Returns the node of each task that stays, by its index. */
    static NavigableMap<Integer, String> nodes(JobEntry entry, TaskGroup group) {
        NavigableMap<Integer, String> nodes = new TreeMap<>();
        staying(entry, group).forEach(task -> nodes.put(task.getIndex(), task.getNode()));
        return nodes;
    }

    static boolean stays(Task task) {
        return TaskTransitions.allowed(task.getState(), TaskState.TASK_STATE_STOPPING);
    }

    /** By index. */
    private static List<Task> staying(JobEntry entry, TaskGroup group) {
        return entry.tasks().stream()
                .filter(task -> task.getGroup().equals(group.getName()))
                .filter(ElasticMembership::stays)
                .toList();
    }

    private static JobEdit edit(StateTransaction txn, Task task) {
        return new JobEdit(txn, txn.state().job(task.getJobUid()).orElseThrow().job());
    }
}
