package io.surestate.statemachine.job;

import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.TreeSet;

/** Evacuates tasks of a running gang from their allocations. A planned stop, which does not use up an attempt. */
public final class Evacuation {
    private Evacuation() {}

    /**
     * Shrinks the gang by these tasks, or moves them to spares.
     *
     * @param tasks allocated tasks of one running gang; not empty
     * @return false if neither is possible; nothing changed then
     */
    public static boolean shrinkOrUseSpares(StateTransaction txn, List<Task> tasks, String reason) {
        return leave(txn, tasks, reason) || swap(txn, tasks, reason);
    }

    /** Stops the whole gang and releases its spares; a scheduler places it again. */
    public static void whole(StateTransaction txn, String uid, String reason) {
        Gang.move(txn, entry(txn, uid).job(), reason);
        JobAllocations.releaseSpares(txn, uid, "the gang moves");
    }

    /** Evacuates the tasks now, stopping the gang if necessary. Ignores a gang that is already stopping. */
    public static void now(StateTransaction txn, List<Task> tasks, String reason) {
        String uid = tasks.get(0).getJobUid();
        JobEntry entry = entry(txn, uid);
        if (!JobTransition.EVICT.isAllowedFor(entry.job())) {
            IndependentTasks.evictDuringRestart(txn, entry, tasks, reason);
            return;
        }
        boolean mustRestart = txn.hasLevel(FeatureLevels.FIRST_TASK_STAYS)
                && ElasticMembership.includeFirst(entry, tasks, TaskGroup::getKeepFirstTask);
        if (!(mustRestart ? swap(txn, tasks, reason) : shrinkOrUseSpares(txn, tasks, reason))) {
            whole(txn, uid, reason);
        }
    }

    /** Removes all of these tasks from their gang, or none if it cannot do without them. */
    static boolean leave(StateTransaction txn, List<Task> tasks, String reason) {
        StateTransaction branch = txn.branch();
        for (Task task : tasks) {
            if (!ElasticMembership.mayLeave(branch, entry(branch, task.getJobUid()), task)) {
                return false;
            }
            ElasticMembership.leave(branch, task, Tasks.cut("moves: " + reason));
        }
        txn.take(branch);
        return true;
    }

    private static boolean swap(StateTransaction txn, List<Task> tasks, String reason) {
        String uid = tasks.get(0).getJobUid();
        TreeSet<String> going = new TreeSet<>();
        tasks.forEach(task -> going.add(Tasks.label(task)));
        StateTransaction branch = txn.branch();
        Gang.move(branch, entry(branch, uid).job(), reason);
        boolean whole = SpareFailover.nominate(branch, uid, task -> going.contains(Tasks.label(task)));
        if (whole) {
            txn.take(branch);
        }
        return whole;
    }

    private static JobEntry entry(StateTransaction txn, String uid) {
        return txn.state().job(uid).orElseThrow();
    }
}
