package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/** Adds to a task that is about to start what the replicated state alone does not tell. Runs on the leader loop, so it must not block. */
public interface StartData {
    StartData NONE = (state, job, group, node) -> DesiredTask.getDefaultInstance();

    /** The fields to merge into each such task of a group on a node. */
    DesiredTask of(ClusterState state, Job job, TaskGroup group, String node);

    /** Returns the group with its whole command and all its variables, or nothing if their key is missing. */
    default Optional<TaskGroup> open(TaskGroup stored) {
        return Optional.of(stored).filter(group -> !group.hasSealed());
    }
}
