package io.surestate.statemachine.state;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.value.HeapSize;

/**
 * Measures what some jobs take of the limits on the live state.
 *
 * @param bytes their estimated heap, with tasks and allocations
 */
public record Footprint(long jobs, long tasks, long bytes) {
    public static final Footprint NONE = new Footprint(0, 0, 0);

    /** Returns what a job takes once it is submitted. */
    public static Footprint ofSubmitted(Job job) {
        return new Footprint(job.getSpec().hasArray() ? 2 : 1, tasksOf(job), HeapSize.ofSubmitted(job));
    }

    /** An array is charged for one element in advance, because it gets one however full the cluster is. */
    static Footprint of(JobEntry entry) {
        int tasks = entry.tasks().size();
        return entry.job().getStatus().hasArray()
                ? new Footprint(2, tasksOf(entry.job()), entry.heapBytes())
                : new Footprint(1, tasks, entry.heapBytes() + 2L * tasks * HeapSize.TASK_BYTES);
    }

    private static long tasksOf(Job job) {
        long tasks = 0;
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            tasks += group.getCount();
        }
        return tasks;
    }

    public Footprint plus(Footprint other) {
        return new Footprint(jobs + other.jobs, tasks + other.tasks, bytes + other.bytes);
    }

    public Footprint negated() {
        return new Footprint(-jobs, -tasks, -bytes);
    }
}
