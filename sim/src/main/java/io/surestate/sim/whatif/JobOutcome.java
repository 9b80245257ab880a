package io.surestate.sim.whatif;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import java.util.List;

/**
 * The predicted outcome for a job.
 *
 * @param tasks of all its groups
 * @param lost tasks that it loses with their nodes, with these, in the order of nodes
 * @param places where its tasks are then, node by node in the order of ranks; none where it is not placed
 * @param reason why it is not placed; empty = it is
 */
public record JobOutcome(
        String tenant, String name, int tasks, List<Lost> lost, Then then, List<NodeTasks> places, String reason) {
    /** What happens next. */
    public enum Then {
        PLACED,
        WAITS,
        /** No attempt is left to it. */
        ENDS,
        /** The servers would not take it: it could never run on what is registered. */
        REFUSED
    }

    /** A task and the node that it was on. */
    public record Lost(TaskRef task, String node) {}

    /** How many tasks are on a node. */
    public record NodeTasks(String node, int tasks) {}

    /** Of a job that is not taken. */
    public static JobOutcome refused(Job job, String reason) {
        return new JobOutcome(job.getTenant(), job.getName(), tasks(job), List.of(), Then.REFUSED, List.of(), reason);
    }

    static int tasks(Job job) {
        return job.getSpec().getGroupsList().stream()
                .mapToInt(TaskGroup::getCount)
                .sum();
    }

    public JobOutcome {
        lost = List.copyOf(lost);
        places = List.copyOf(places);
    }

    public boolean placed() {
        return then == Then.PLACED;
    }
}
