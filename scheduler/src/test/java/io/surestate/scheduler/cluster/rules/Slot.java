package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import java.util.ArrayList;
import java.util.List;

/** A task or a spare of a job. The indexes of spares follow those of the tasks, slice after slice. */
record Slot(TaskGroup group, int index) {
    static int minimum(TaskGroup group) {
        return group.getMinCount() == 0 ? group.getCount() : group.getMinCount();
    }

    static boolean isIndependent(TaskGroup group) {
        return group.getRestart() == RestartScope.RESTART_SCOPE_TASK;
    }

    /** Returns how many of an elastic group's first parts the others cannot do without. */
    static int meetingParts(TaskGroup group) {
        return isIndependent(group) ? 0 : 1;
    }

    /** Returns how many tasks join or leave an elastic group together. */
    static int partSize(TaskGroup group) {
        return Math.max(1, group.getTopology().getSliceTasks());
    }

    static List<Slot> range(TaskGroup group, int from, int to) {
        List<Slot> slots = new ArrayList<>();
        for (int index = from; index < to; index++) {
            slots.add(new Slot(group, index));
        }
        return slots;
    }

    boolean isSpare() {
        return index >= group.getCount();
    }

    boolean isIn(TaskGroup other) {
        return group.getName().equals(other.getName());
    }

    boolean isSliced() {
        return group.getTopology().getSliceTasks() > 0;
    }

    /** Returns the number of its part of an elastic group, or -1 for a spare that belongs to no slice. */
    int part() {
        if (isSpare()) {
            return isSliced() ? (index - group.getCount()) / group.getSpares() : -1;
        }
        return index / partSize(group);
    }

    /** Returns a name that the slots have in common which must share a rack, or an empty one. */
    String tie(Job job) {
        if (needsOneRack(job.getSpec().getTopology())) {
            return "*";
        }
        if (needsOneRack(group.getTopology())) {
            return group.getName();
        }
        return isSliced() ? group.getName() + "/" + part() : "";
    }

    private static boolean needsOneRack(Topology topology) {
        return topology.getRequired() || !topology.getWithin().isEmpty();
    }

    @Override
    public String toString() {
        return group.getName() + index + (isSpare() ? "(spare)" : "");
    }
}
