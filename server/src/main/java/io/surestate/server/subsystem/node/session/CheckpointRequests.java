package io.surestate.server.subsystem.node.session;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.job.ElasticMembership;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;

/**
 * Asks all tasks of an elastic gang for a checkpoint while a preemption takes some of them, and with {@code checkpoint.beforeShrink}
 * whenever some leave. The request follows from the replicated state, so a new leader finds the same. Pure.
 */
final class CheckpointRequests {
    private CheckpointRequests() {}

    /** Returns whether the job can shrink, and takes checkpoints at a signal. */
    static boolean mayBeDue(Job job) {
        return job.getSpec().getCheckpoint().getSignalValue() != 0
                && job.getSpec().getGroupsList().stream().anyMatch(GroupSize::elastic);
    }

    /** Returns whether the task is leaving for a cause that its job wants a checkpoint for. */
    static boolean isCausedBy(Job job, Task task) {
        return job.getSpec().getCheckpoint().getBeforeShrink()
                ? task.getLeaving()
                : ElasticMembership.leavesByPreemption(task);
    }

    /** Returns a value that changes when a further such task begins to leave, or 0 if none does or the whole gang stops. */
    static long of(ClusterState state, JobEntry entry) {
        if (entry.state() != JobState.RUNNING) {
            return 0;
        }
        return entry.tasks().stream()
                .filter(task -> isCausedBy(entry.job(), task))
                .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream())
                .mapToLong(allocation -> Math.max(1, allocation.getChangedMillis()))
                .max()
                .orElse(0);
    }
}
