package io.surestate.statemachine.search;

import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Tests whether any attempt of a job has had a task on one of some nodes. Without nodes, every job passes. It may read the store. */
final class NodeFilter implements Predicate<Job> {
    private final StateView view;
    /** Maps each node to the timestamp before which a task that has ended does not count. */
    private final Map<String, Long> nodes = new TreeMap<>();

    private final boolean passesAll;

    NodeFilter(StateView view, JobFilter filter) {
        this.view = view;
        this.passesAll = filter.getNodesCount() == 0;
        for (String node : filter.getNodesList()) {
            (filter.getInterrupted() ? silentSince(node) : Optional.of(0L)).ifPresent(since -> nodes.put(node, since));
        }
    }

    private Optional<Long> silentSince(String node) {
        return view.state()
                .node(node)
                .map(entry -> entry.node().getStatus())
                .filter(status -> status.getState() == NodeState.NODE_STATE_SUSPECTED
                        || status.getState() == NodeState.NODE_STATE_LOST)
                .map(status ->
                        status.getSuspectedMillis() != 0 ? status.getSuspectedMillis() : status.getFencedMillis());
    }

    @Override
    public boolean test(Job job) {
        if (nodes.isEmpty()) {
            return passesAll;
        }
        return view.state()
                .job(job.getUid())
                .map(live -> anyOnNodes(live.tasks()) || (JobGates.hasRestarted(job) && ranOnNodes(job)))
                .orElseGet(() -> ranOnNodes(job));
    }

    private boolean ranOnNodes(Job job) {
        TaskRef after = TaskRef.getDefaultInstance();
        while (true) {
            List<Task> tasks = view.history().tasks(job.getUid(), after, JobLimits.TASKS_PER_JOB_MAX);
            boolean found = anyOnNodes(tasks);
            if (found || tasks.size() < JobLimits.TASKS_PER_JOB_MAX) {
                return found;
            }
            Task last = tasks.getLast();
            after = TaskRef.newBuilder()
                    .setAttempt(last.getAttempt())
                    .setGroup(last.getGroup())
                    .setIndex(last.getIndex())
                    .build();
        }
    }

    private boolean anyOnNodes(List<Task> tasks) {
        return tasks.stream()
                .anyMatch(task -> !task.getNode().isEmpty()
                        && nodes.containsKey(task.getNode())
                        && (task.getFinishedMillis() == 0 || task.getFinishedMillis() >= nodes.get(task.getNode())));
    }
}
