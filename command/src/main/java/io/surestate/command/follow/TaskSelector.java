package io.surestate.command.follow;

import io.surestate.api.JobGates;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.OutputSource;
import io.surestate.api.v1.Task;
import io.surestate.command.CliException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Selects the tasks whose output is shown.
 *
 * @param job name or uid
 * @param group is empty for all groups
 * @param index is negative for all tasks
 * @param attempt is 0 for the newest attempt
 * @param sources are one or both of the output streams
 */
public record TaskSelector(String job, String group, int index, int attempt, List<OutputSource> sources) {
    private static final int PARTS_OF_A_TASK = 3;

    public TaskSelector {
        sources = List.copyOf(sources);
    }

    /** Returns everything that a job's newest attempt writes. */
    public static TaskSelector all(String job) {
        return new TaskSelector(
                job, "", -1, 0, List.of(OutputSource.OUTPUT_SOURCE_STDOUT, OutputSource.OUTPUT_SOURCE_STDERR));
    }

    /** Splits a job that is given as {@code JOB/GROUP/INDEX}. */
    public TaskSelector parsed() {
        String[] parts = job.split("/", -1);
        if (parts.length == 1) {
            return this;
        }
        if (parts.length == PARTS_OF_A_TASK && parts[2].matches("[0-9]{1,9}")) {
            return new TaskSelector(parts[0], parts[1], Integer.parseInt(parts[2]), attempt, sources);
        }
        throw CliException.usage(job + " (expected: JOB or JOB/GROUP/INDEX)");
    }

    TaskSelector withJob(String other) {
        return new TaskSelector(other, group, index, attempt, sources);
    }

    /** Returns the selected tasks, and throws if there is none. */
    public List<Task> of(GetJobResponse reply) {
        Job found = reply.getJob();
        if (found.getStatus().hasArray()) {
            throw CliException.usage(
                    found.getName() + " is an array (expected: one of its elements, such as " + found.getName() + "_"
                            + found.getSpec().getArray().getIndices().replaceFirst("\\D.*", "") + ")");
        }
        if (JobGates.isRemote(found) && reply.getTasksCount() == 0) {
            throw CliException.refused(
                    "UNAVAILABLE: no tasks of " + found.getName() + " are known: " + reply.getPendingReason());
        }
        List<Task> tasks = reply.getTasksList().stream()
                .filter(task -> group.isEmpty() || group.equals(task.getGroup()))
                .filter(task -> index < 0 || index == task.getIndex())
                .toList();
        if (tasks.isEmpty()) {
            String groups = found.getSpec().getGroupsList().stream()
                    .map(each -> each.getName() + "/0-" + (each.getCount() - 1))
                    .collect(Collectors.joining(", "));
            throw CliException.refused("NOT_FOUND: no such task of " + found.getName() + " (expected: " + groups + ")");
        }
        return tasks;
    }
}
