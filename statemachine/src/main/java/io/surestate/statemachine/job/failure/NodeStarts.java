package io.surestate.statemachine.job.failure;

import io.surestate.api.Names;
import io.surestate.api.Terminations;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.StartFailures;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a node's condition {@code start-failures}. Broken jobs look just like a broken node, so the condition only
 * informs the operator and makes the node the last choice; it never closes the node. Stateless.
 */
public final class NodeStarts {

    private static final int NOT_RUNNABLE = 126;
    private static final int NOT_FOUND = 127;

    private NodeStarts() {}

    /** Whether a failed task's program never ran. */
    static boolean launchFailed(Task failed) {
        return Terminations.isStartFailure(Terminations.of(failed))
                || (endedEarly(failed) && (failed.getExitCode() == NOT_RUNNABLE || failed.getExitCode() == NOT_FOUND));
    }

    private static boolean endedEarly(Task task) {
        return task.getStartedMillis() == 0
                || task.getFinishedMillis() - task.getStartedMillis() < NodeLimits.START_MILLIS;
    }

    /** Counts a task whose end its agent has just reported, before its gang hears of it. */
    public static void ended(StateTransaction txn, Job job, Task task, Allocation allocation) {
        Node node = txn.state().node(task.getNode()).orElseThrow().node();
        boolean failed = task.getState() == TaskState.TASK_STATE_FAILED;
        if (failed && (launchFailed(task) || endedEarly(task))) {
            // A task that is being stopped may end in any way.
            if (allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND) {
                txn.put(withFailure(txn, node, job, task));
            }
        } else if (node.getStatus().hasStartFailures()
                && allocation.getEpoch() > node.getStatus().getStartFailures().getRevision()
                && (task.getState() == TaskState.TASK_STATE_SUCCEEDED || !endedEarly(task))) {
            Node.Builder recovered = node.toBuilder();
            clear(recovered.getStatusBuilder());
            txn.put(recovered);
        }
    }

    private static Node.Builder withFailure(StateTransaction txn, Node node, Job job, Task task) {
        Node.Builder changed = node.toBuilder();
        NodeStatus.Builder status = changed.getStatusBuilder();
        expire(status, txn.timeMillis());
        Optional<NodeCondition> before = condition(status);
        StartFailures.Builder failures = status.getStartFailuresBuilder()
                .setUntilMillis(txn.timeMillis() + NodeLimits.START_FAILURES_REMEMBERED_MILLIS)
                .setRevision(txn.index());
        int source = source(job, task).hashCode();
        if (!NodeEntry.failsStarts(status) && !failures.getSourcesList().contains(source)) {
            failures.addSources(source);
        }
        if (NodeEntry.failsStarts(status)) {
            // Other tenants can read this, so it has neither the job's name nor its error.
            replaceCondition(
                    status,
                    Stream.of(NodeCondition.newBuilder()
                            .setName(Names.START_FAILURES_CONDITION)
                            .setReason("different jobs keep failing at start; the last was " + job.getUid())
                            .setSinceMillis(
                                    before.map(NodeCondition::getSinceMillis).orElse(txn.timestampMillis()))
                            .build()));
        }
        return changed;
    }

    /** Failed launches count once for each job or array. Early exits are what debugging looks like: once for each user. */
    private static String source(Job job, Task task) {
        if (!launchFailed(task)) {
            return job.getTenant() + "/" + job.getPrincipal();
        }
        return job.hasElement() ? job.getElement().getArrayUid() : job.getUid();
    }

    /** The node's condition, if it has it. */
    public static Optional<NodeCondition> condition(NodeStatus.Builder status) {
        return status.getConditionsList().stream()
                .filter(condition -> NodeEntry.failsStarts(status) && isOwn(condition))
                .findFirst();
    }

    /** Forgets the failures if the last is old enough. */
    public static void expire(NodeStatus.Builder status, long clusterMillis) {
        if (status.getStartFailures().getUntilMillis() <= clusterMillis) {
            clear(status);
        }
    }

    /** Forgets the failures. Changes nothing on a node that has none, as below their feature level. */
    public static void clear(NodeStatus.Builder status) {
        if (NodeEntry.failsStarts(status)) {
            replaceCondition(status, Stream.empty());
        }
        status.clearStartFailures();
    }

    private static void replaceCondition(NodeStatus.Builder status, Stream<NodeCondition> own) {
        List<NodeCondition> all = Stream.concat(
                        status.getConditionsList().stream().filter(other -> !isOwn(other)), own)
                .sorted(Comparator.comparing(NodeCondition::getName))
                .toList();
        status.clearConditions().addAllConditions(all);
    }

    private static boolean isOwn(NodeCondition condition) {
        return condition.getName().equals(Names.START_FAILURES_CONDITION);
    }
}
