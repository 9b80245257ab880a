package io.surestate.server.subsystem.job;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.task.TaskAttempts;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Finds a job by any of its ids, live or finished. */
public final class JobLookup {
    private static final int ARCHIVED_MAX = 100_000 + JobLimits.TASK_RESTARTS_MAX;

    private JobLookup() {}

    /**
     * A job with the last attempt of each of its tasks.
     *
     * @param live false = read from history
     */
    public record Found(Job job, List<Task> tasks, boolean live) {}

    public static Found find(StateView view, JobScope scope, String id) {
        Job job = scope.require(view, id);
        return view.state()
                .job(job.getUid())
                .map(entry -> new Found(job, List.copyOf(entry.tasks()), true))
                .orElseGet(() -> new Found(job, lastTasks(view, job), false));
    }

    /** The last attempt of each task, in the order of the spec; elastic and independent tasks have attempts of their own. */
    static List<Task> lastTasks(StateView view, Job job) {
        boolean elastic = job.getSpec().getGroupsList().stream().anyMatch(GroupSize::changesWhileRunning);
        int count = job.getSpec().getGroupsList().stream()
                .mapToInt(TaskGroup::getCount)
                .sum();
        TaskRef before = TaskRef.newBuilder()
                .setJobUid(job.getUid())
                .setAttempt(elastic ? 0 : job.getStatus().getAttempt())
                .build();
        Map<String, Task> last = new TreeMap<>();
        view.history()
                .tasks(job.getUid(), before, elastic ? ARCHIVED_MAX : count)
                .forEach(task -> last.put(task.getGroup() + "/" + task.getIndex(), task));
        List<Task> ordered = new ArrayList<>(last.size());
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            IntStream.range(0, group.getCount())
                    .mapToObj(index -> group.getName() + "/" + index)
                    .filter(last::containsKey)
                    .forEach(label -> ordered.add(last.get(label)));
        }
        return ordered;
    }

    /** One task of an attempt; attempt 0 = its last, as {@link TaskAttempts} has it. */
    static Task task(StateView view, Found found, String group, int index, int named) {
        Optional<Task> last = found.tasks().stream()
                .filter(task -> task.getGroup().equals(group) && task.getIndex() == index)
                .findFirst();
        int attempt = named == 0 ? last.map(TaskAttempts::shown).orElse(0) : named;
        return last.filter(task -> task.getAttempt() == attempt)
                .or(() -> view.history().task(found.job().getUid(), attempt, group, index))
                .orElseThrow(() -> Refused.of(
                        ErrorCode.ERROR_CODE_NOT_FOUND,
                        "task: " + group + "/" + index + (attempt == 0 ? "" : " of attempt " + attempt)
                                + " (expected: a task of job " + found.job().getName() + ")"));
    }
}
