package io.surestate.statemachine.search;

import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Tests whether any attempt of a job has had a task on one of some nodes. Without nodes, every job passes. It may read the store. */
final class NodeFilter implements Predicate<Job> {
    private final StateView view;
    private final Set<String> nodes;

    NodeFilter(StateView view, List<String> nodes) {
        this.view = view;
        this.nodes = new TreeSet<>(nodes);
    }

    @Override
    public boolean test(Job job) {
        if (nodes.isEmpty()) {
            return true;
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
        return tasks.stream().anyMatch(task -> !task.getNode().isEmpty() && nodes.contains(task.getNode()));
    }
}
