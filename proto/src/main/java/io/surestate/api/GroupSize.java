package io.surestate.api;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.TaskGroup;

/** How many tasks and spares a group may have. Pure; of an admitted group. */
public final class GroupSize {
    private GroupSize() {}

    /** Fewest tasks with which the group may run, at least 1. */
    public static int min(TaskGroup group) {
        return group.getMinCount() == 0 ? group.getCount() : group.getMinCount();
    }

    /** Tasks that are wanted at present, {@link #min} to the count. */
    public static int target(TaskGroup group) {
        return group.getTargetCount() == 0 ? group.getCount() : group.getTargetCount();
    }

    /** Whether tasks may join and leave the group while it runs. */
    public static boolean elastic(TaskGroup group) {
        return min(group) < group.getCount();
    }

    /** Whether the group's tasks restart alone, and are no part of the job's gang. */
    public static boolean independent(TaskGroup group) {
        return group.getRestart() == RestartScope.RESTART_SCOPE_TASK;
    }

    /** Whether a task of the group can end and return while the job's other tasks run on. */
    public static boolean changesWhileRunning(TaskGroup group) {
        return elastic(group) || independent(group);
    }

    /** Whether the job has an independent group. */
    public static boolean hasIndependent(JobSpec spec) {
        return spec.getGroupsList().stream().anyMatch(GroupSize::independent);
    }

    /** Whether the job has a group that is not independent. */
    public static boolean hasGang(JobSpec spec) {
        return !spec.getGroupsList().stream().allMatch(GroupSize::independent);
    }

    /** Total spares, over all slices. */
    public static int spares(TaskGroup group) {
        return Math.toIntExact((long) group.getSpares() * slices(group));
    }

    /** Spares beside the tasks that are wanted at present. */
    public static int wantedSpares(TaskGroup group) {
        int size = group.getTopology().getSliceTasks();
        return Math.toIntExact((long) group.getSpares() * (size == 0 ? 1 : target(group) / size));
    }

    /** The maximum number of tasks and spares over all groups of a job. */
    public static int places(JobSpec spec) {
        return spec.getGroupsList().stream()
                .mapToInt(group -> group.getCount() + spares(group))
                .sum();
    }

    /** Whether an index means a spare; spares come after the tasks, slice after slice. */
    public static boolean isSpare(TaskGroup group, int index) {
        return index >= group.getCount() && index - group.getCount() < spares(group);
    }

    /** The slice that a task or a spare belongs to, from 0; 0 where the group is not cut. */
    public static int slice(TaskGroup group, int index) {
        if (isSpare(group, index)) {
            return (index - group.getCount()) / group.getSpares();
        }
        int size = group.getTopology().getSliceTasks();
        return size == 0 ? 0 : index / size;
    }

    private static int slices(TaskGroup group) {
        int size = group.getTopology().getSliceTasks();
        return size == 0 ? 1 : group.getCount() / size;
    }
}
