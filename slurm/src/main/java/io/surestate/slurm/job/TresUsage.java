package io.surestate.slurm.job;

import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskUsage;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.Tres;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats what a job's tasks have used as Slurm's {@code TRESUsageIn} fields, which have it by task. */
public final class TresUsage {
    private static final long MILLI_PER_PERCENT = 10;

    /** These are the fields that it fills. */
    public static final List<String> FIELDS =
            List.of("TRESUsageInAve", "TRESUsageInMax", "TRESUsageInMin", "TRESUsageInTot");

    /**
     * Holds what one task has used.
     *
     * @param gpus is the number that it held
     */
    public record Used(TaskUsage usage, long gpus) {
        public boolean hasGpuUse() {
            return usage.getDeviceMeasuredMillis() > 0;
        }
    }

    private TresUsage() {}

    /** Returns the tasks that were measured. */
    public static List<Used> of(JobRecord job, List<Task> tasks) {
        Map<String, Long> gpus = job.job().getSpec().getGroupsList().stream()
                .collect(Collectors.toMap(
                        TaskGroup::getName,
                        group -> Tres.of(group.getResources()).gpus()));
        // A task that takes all devices of its node does not state their number.
        long perTask = job.allocated().gpus() / Math.max(1, job.total(task -> 1));
        return tasks.stream()
                .filter(Task::hasUsage)
                .map(task -> new Used(
                        task.getUsage(),
                        Math.max(
                                1,
                                Optional.ofNullable(gpus.get(task.getGroup()))
                                        .filter(count -> count > 0)
                                        .orElse(perTask))))
                .toList();
    }

    /** Returns one of the {@link #FIELDS}. As in Slurm, the use of a task's GPUs is the sum of their percentages. */
    public static String field(String name, List<Used> tasks) {
        ToLongFunction<LongSummaryStatistics> pick = switch (name) {
            case "TRESUsageInMax" -> LongSummaryStatistics::getMax;
            case "TRESUsageInMin" -> LongSummaryStatistics::getMin;
            case "TRESUsageInTot" -> LongSummaryStatistics::getSum;
            default -> each -> Math.round(each.getAverage());
        };
        List<Used> withGpus = tasks.stream().filter(Used::hasGpuUse).toList();
        List<Used> withMemory = tasks.stream()
                .filter(task -> task.usage().getMeasuredMillis() > 0)
                .toList();
        return Stream.of(
                        figure(tasks, task -> task.usage().getCpuMillis(), pick)
                                .map(millis -> "cpu=" + SlurmText.duration(millis)),
                        figure(withGpus, task -> task.usage().getDeviceMemoryPeakBytes() * task.gpus(), pick)
                                .map(bytes -> "gres/gpumem=" + bytes / Values.MEBIBYTE + "M"),
                        figure(withGpus, task -> task.usage().getDeviceUseMilli() * task.gpus(), pick)
                                .map(milli -> "gres/gpuutil=" + (milli + MILLI_PER_PERCENT / 2) / MILLI_PER_PERCENT),
                        figure(withMemory, task -> task.usage().getMemoryPeakBytes(), pick)
                                .map(bytes -> "mem=" + (bytes >> 10) + "K"))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(","));
    }

    private static Optional<Long> figure(
            List<Used> tasks, ToLongFunction<Used> amount, ToLongFunction<LongSummaryStatistics> pick) {
        return tasks.isEmpty()
                ? Optional.empty()
                : Optional.of(pick.applyAsLong(tasks.stream().mapToLong(amount).summaryStatistics()));
    }
}
