package io.surestate.statemachine.job.change;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;

/** Refuses changes of running tasks that agents of 0.2.0 and older would silently ignore. */
final class OldAgents {
    /** Both releases report this. */
    private static final String VERSION = "0.1.0";

    private OldAgents() {}

    /** Those that have a node and are not stopping. */
    static List<Task> placedTasks(StateTransaction txn, Job job) {
        return LiveJobs.entry(txn, job).tasks().stream()
                .filter(task -> switch (task.getState()) {
                    case TASK_STATE_ALLOCATED, TASK_STATE_STARTING, TASK_STATE_RUNNING -> true;
                    default -> false;
                })
                .toList();
    }

    /** @param action what the agents of the job's tasks must be able to do */
    static Optional<Outcome> refusal(StateTransaction txn, Job job, String action) {
        return placedTasks(txn, job).stream()
                .flatMap(task -> txn.state().node(task.getNode()).stream())
                .map(NodeEntry::node)
                .filter(node -> node.getStatus().getAgentVersion().equals(VERSION))
                .findFirst()
                .map(node -> LiveJobs.illegal(
                        job, "agents of version 0.3.0 or newer; that of node " + node.getName() + " cannot " + action));
    }
}
