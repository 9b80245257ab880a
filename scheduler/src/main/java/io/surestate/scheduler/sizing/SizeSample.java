package io.surestate.scheduler.sizing;

import io.surestate.api.TaskSizes;
import io.surestate.api.Terminations;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskSize;
import java.util.List;
import java.util.Optional;

/**
 * What the largest task of a group needed in one finished job.
 *
 * @param requestedBytes its memory request, or 0
 * @param millis how long it held its memory
 * @param deviceMilli the mean use of its device, or 0 if that is unknown
 */
public record SizeSample(
        long memoryBytes,
        long requestedBytes,
        long millis,
        int cpuMillicores,
        int deviceMilli,
        long deviceMemoryBytes) {
    /** Samples count anonymous and shared memory, but a limit also has to hold mapped files and kernel memory. */
    private static final long UNSAMPLED_BYTES = 128L << 20;

    /** A task that was killed at its limit and not retried is assumed to need this multiple of the limit. */
    private static final double AFTER_KILL = 1.5;

    public static SizeSample ofMemory(long memoryBytes, long requestedBytes, long millis) {
        return new SizeSample(memoryBytes, requestedBytes, millis, 0, 0, 0);
    }

    /** Returns a sample if the job succeeded and the group was measured, or if the group ran out of memory. */
    static Optional<SizeSample> of(Job job, TaskGroup group, List<Task> tasks) {
        if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_SUCCEEDED) {
            return killed(job, group, tasks);
        }
        return TaskSizes.used(group.getName(), tasks).map(used -> succeeded(group, tasks, used));
    }

    private static SizeSample succeeded(TaskGroup group, List<Task> tasks, TaskSize used) {
        TaskSize requested = TaskSizes.requested(group);
        long memory = Math.max(used.getMemoryBytes() + UNSAMPLED_BYTES, (long)
                (group.getSizing().getOutgrownMemoryBytes() * MemorySteps.SMALLEST_INCREASE));
        // Samples do not say why the learned size failed, so the job counts as having needed its request.
        TaskSize least = group.getSizing().getRestored() ? requested : TaskSize.getDefaultInstance();
        memory = Math.max(memory, least.getMemoryBytes());
        // A task that was throttled needs more than it got, and how much more is not known.
        long cpu = TaskSizes.throttledMilli(group.getName(), tasks) > 0
                ? group.getResources().getCpuMillicores() + 1
                : used.getCpuMillicores();
        List<Task> measured = TaskSizes.measured(group.getName(), tasks).toList();
        return new SizeSample(
                requested.getMemoryBytes() == 0 ? memory : Math.min(memory, requested.getMemoryBytes()),
                requested.getMemoryBytes(),
                measured.stream().mapToLong(SizeSample::runMillis).max().orElse(1),
                (int) Math.min(JobLimits.CPU_MILLICORES_MAX, Math.max(1, Math.max(cpu, least.getCpuMillicores()))),
                Math.max(used.getShareMilli(), least.getShareMilli()),
                measured.stream()
                        .mapToLong(task -> task.getUsage().getDeviceMemoryPeakBytes())
                        .max()
                        .orElse(0));
    }

    private static Optional<SizeSample> killed(Job job, TaskGroup group, List<Task> tasks) {
        long limit = group.getResources().getMemoryBytes();
        if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_FAILED || limit == 0) {
            return Optional.empty();
        }
        return tasks.stream()
                .filter(task -> task.getGroup().equals(group.getName()))
                .filter(task -> Terminations.of(task).getCode() == EndCode.END_CODE_OUT_OF_MEMORY)
                .findFirst()
                .map(task -> ofMemory(
                        (long) (limit * AFTER_KILL), TaskSizes.requested(group).getMemoryBytes(), runMillis(task)));
    }

    private static long runMillis(Task task) {
        return Math.max(1, task.getFinishedMillis() - task.getStartedMillis());
    }
}
