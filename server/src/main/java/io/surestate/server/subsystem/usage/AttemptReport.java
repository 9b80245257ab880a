package io.surestate.server.subsystem.usage;

import io.surestate.api.JobFilters;
import io.surestate.api.JobGates;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.ListFailingNodesResponse;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.failures.Attempt;
import io.surestate.scheduler.failures.FailingNodes;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.search.JobSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Answers ListFailingNodes from the attempts of the newest finished jobs. It reads the store. */
final class AttemptReport {
    private static final long WINDOW_MILLIS = Duration.ofDays(30).toMillis();
    private static final int JOBS_MAX = 100_000;
    private static final int TASKS_MAX = 1_000_000;
    private static final long BYTES_MAX = 512L << 20;

    private record Ended(long millis, Attempt attempt) {}

    private AttemptReport() {}

    static ListFailingNodesResponse of(StateView view, long nowMillis) {
        JobFilter recent = JobFilter.newBuilder()
                .setStartMillis(Math.max(0, nowMillis - WINDOW_MILLIS))
                .build();
        JobSearch search = new JobSearch(view, recent, List.of(), JobSearch.Scope.FINISHED, Order.NEWEST_FIRST, "");
        List<Ended> attempts = new ArrayList<>();
        int tasksLeft = TASKS_MAX;
        while (!search.hasEnded() && !search.hasRead(JOBS_MAX, BYTES_MAX) && tasksLeft > 0) {
            Optional<Job> job = search.step().filter(found -> !JobGates.hasNeverStarted(found));
            if (job.isPresent()) {
                List<Task> tasks = view.history()
                        .tasks(job.get().getUid(), TaskRef.getDefaultInstance(), Math.min(tasksLeft, JOBS_MAX));
                tasksLeft -= tasks.size();
                attempts.addAll(attempts(job.get(), tasks));
            }
        }
        attempts.sort(Comparator.comparingLong(Ended::millis).reversed());
        return ListFailingNodesResponse.newBuilder()
                .addAllNodes(
                        FailingNodes.of(attempts.stream().map(Ended::attempt).toList()).stream()
                                .filter(found ->
                                        view.state().node(found.getNode()).isPresent())
                                .toList())
                .setAttempts(attempts.size())
                .build();
    }

    /** A failure counts for all nodes of its gang, since the task that fails first is often not the one at fault. */
    private static List<Ended> attempts(Job job, List<Task> tasks) {
        String user = JobFilters.owner(job);
        return tasks.stream()
                .filter(task -> !task.getNode().isEmpty())
                .collect(Collectors.groupingBy(Task::getAttempt, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(gang -> new Ended(
                        gang.stream().mapToLong(Task::getFinishedMillis).max().orElseThrow(),
                        new Attempt(
                                job.getUid(),
                                user,
                                gang.stream().map(Task::getNode).distinct().toList(),
                                gang.stream().anyMatch(AttemptReport::hasFailed))))
                .toList();
    }

    /** A task that exceeds its own memory limit would do so on any node. */
    private static boolean hasFailed(Task task) {
        return (task.getState() == TaskState.TASK_STATE_FAILED || task.getState() == TaskState.TASK_STATE_LOST)
                && task.getEndCode() != EndCode.END_CODE_OUT_OF_MEMORY;
    }
}
