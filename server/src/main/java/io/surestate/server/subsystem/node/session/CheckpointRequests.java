package io.surestate.server.subsystem.node.session;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;

/**
 * Asks all tasks of an elastic gang for a checkpoint while some of them leave.
 * The request follows from the replicated state, so a new leader finds the same. Pure.
 */
final class CheckpointRequests {
    private CheckpointRequests() {}

    /** Returns whether the job can shrink, and takes checkpoints at a signal. */
    static boolean mayBeDue(Job job) {
        return job.getSpec().getCheckpoint().getSignalValue() != 0
                && job.getSpec().getGroupsList().stream().anyMatch(GroupSize::elastic);
    }

    /** Returns a value that changes when a further task begins to leave, or 0 if none does or the whole gang stops. */
    static long of(ClusterState state, JobEntry entry) {
        if (entry.state() != JobState.RUNNING) {
            return 0;
        }
        return entry.gangTasks().stream()
                .filter(Task::getLeaving)
                .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream())
                .mapToLong(allocation -> Math.max(1, allocation.getChangedMillis()))
                .max()
                .orElse(0);
    }
}
