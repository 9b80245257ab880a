package io.surestate.scheduler.demand;

import com.google.common.collect.Collections2;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.surestate.api.JobTypes;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Resources that some tasks of a job held together.
 *
 * @param from the timestamp of the start
 * @param to the timestamp of the end, or {@link #RUNNING} if they still hold them
 * @param tasks the number of tasks
 * @param each what one of them requests
 */
public record Holding(String tenant, JobType type, long from, long to, int tasks, Quantities each) {
    public static final long RUNNING = Long.MAX_VALUE;

    /**
     * Returns what the tasks of a job have held. Each group has one holding for its ended tasks and one for its running
     * tasks, with their mean times.
     */
    public static List<Holding> of(Job job, Collection<Task> tasks, QuotaMeter meter) {
        ListMultimap<String, Task> byGroup =
                Multimaps.index(Collections2.filter(tasks, task -> task.getStartedMillis() != 0), Task::getGroup);
        List<Holding> holdings = new ArrayList<>();
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            byGroup.get(group.getName()).stream()
                    .collect(Collectors.partitioningBy(task -> end(job, task) == 0))
                    .values()
                    .stream()
                    .filter(alike -> !alike.isEmpty())
                    .forEach(alike -> holdings.add(of(job, alike, meter.perTask(group.getResources()))));
        }
        return List.copyOf(holdings);
    }

    private static Holding of(Job job, List<Task> alike, Quantities each) {
        long from = alike.stream().mapToLong(Task::getStartedMillis).sum() / alike.size();
        long to = alike.stream().mapToLong(task -> end(job, task)).sum() / alike.size();
        return new Holding(
                job.getTenant(), JobTypes.effective(job.getSpec()), from, to == 0 ? RUNNING : to, alike.size(), each);
    }

    private static long end(Job job, Task task) {
        return task.getFinishedMillis() != 0
                ? task.getFinishedMillis()
                : job.getStatus().getFinishedMillis();
    }

    double amount(String resource) {
        return each.get(resource).doubleValue() * tasks;
    }
}
