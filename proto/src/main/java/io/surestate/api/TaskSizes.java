package io.surestate.api;

import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskSize;
import io.surestate.api.v1.TaskUsage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts between a group's resources, its measured use and the amounts that can be learned. Pure. */
public final class TaskSizes {
    public static final int WHOLE_DEVICE_MILLI = 1_000;

    private static final int THROTTLED_MILLI_MIN = 100;
    private static final int THROTTLED_MILLIS_MIN = 1_000;

    private TaskSizes() {}

    /** The share is 0 unless the group asks for exactly one unpartitioned device per task. */
    public static TaskSize of(Resources resources) {
        TaskSize.Builder size = TaskSize.newBuilder()
                .setCpuMillicores(resources.getCpuMillicores())
                .setMemoryBytes(resources.getMemoryBytes());
        if (hasOneDevice(resources)) {
            int share = resources.getDevices(0).getShareMilli();
            size.setShareMilli(share == 0 ? WHOLE_DEVICE_MILLI : share);
        }
        return size.build();
    }

    private static boolean hasOneDevice(Resources resources) {
        return resources.getDevicesCount() == 1
                && resources.getDevices(0).getCount() == 1
                && resources.getDevices(0).getPartition().isEmpty();
    }

    /** The resources with these amounts. */
    public static Resources with(Resources resources, TaskSize size) {
        Resources.Builder sized =
                resources.toBuilder().setCpuMillicores(size.getCpuMillicores()).setMemoryBytes(size.getMemoryBytes());
        if (hasOneDevice(resources)) {
            sized.getDevicesBuilder(0)
                    .setShareMilli(size.getShareMilli() == WHOLE_DEVICE_MILLI ? 0 : size.getShareMilli());
        }
        return sized.build();
    }

    /** What was submitted, before any learned size replaced it. */
    public static TaskSize requested(TaskGroup group) {
        return group.hasSizing() ? group.getSizing().getRequested() : of(group.getResources());
    }

    /** The group as it was submitted. An amount that was edited since it was granted stays. */
    public static TaskGroup asRequested(TaskGroup group) {
        if (!group.hasSizing()) {
            return group;
        }
        TaskSize now = of(group.getResources());
        TaskSize granted = group.getSizing().getGranted();
        TaskSize requested = group.getSizing().getRequested();
        TaskSize size = TaskSize.newBuilder()
                .setCpuMillicores(
                        (now.getCpuMillicores() == granted.getCpuMillicores() ? requested : now).getCpuMillicores())
                .setMemoryBytes((now.getMemoryBytes() == granted.getMemoryBytes() ? requested : now).getMemoryBytes())
                .setShareMilli((now.getShareMilli() == granted.getShareMilli() ? requested : now).getShareMilli())
                .build();
        return group.toBuilder()
                .clearSizing()
                .setResources(with(group.getResources(), size))
                .build();
    }

    /** What is wrong with a list of amounts to learn. */
    public static Optional<String> autoProblem(String field, List<AutoSize> amounts) {
        if (amounts.contains(AutoSize.UNRECOGNIZED) || amounts.contains(AutoSize.AUTO_SIZE_UNSPECIFIED)) {
            return Optional.of(field + ": an unknown value (expected: MEMORY, CPU, SHARE or NONE)");
        }
        return amounts.contains(AutoSize.AUTO_SIZE_NONE)
                        && amounts.stream().distinct().count() > 1
                ? Optional.of(field + ": NONE beside an amount (expected: one of them)")
                : Optional.empty();
    }

    /** The stored form of a list of amounts. */
    public static List<AutoSize> normalized(List<AutoSize> amounts) {
        return amounts.stream().distinct().sorted().toList();
    }

    /** Whether the group asks for a learned amount. */
    public static boolean wantsAuto(TaskGroup group) {
        return group.getResources().getAutoList().stream().anyMatch(amount -> amount != AutoSize.AUTO_SIZE_NONE);
    }

    /** The most that a measured task of the group has used; empty if none was measured. */
    public static Optional<TaskSize> used(String group, List<Task> tasks) {
        return measured(group, tasks).map(TaskSizes::used).reduce(TaskSizes::larger);
    }

    /** The largest share of its run time, in thousandths, in which a task of the group was throttled; 0 = too little to matter. */
    public static int throttledMilli(String group, List<Task> tasks) {
        long milli = tasks.stream()
                .filter(task -> task.getGroup().equals(group) && task.getStartedMillis() > 0)
                .filter(task -> task.getUsage().getCpuThrottledMillis() >= THROTTLED_MILLIS_MIN)
                .mapToLong(task -> Math.round(1_000.0
                        * task.getUsage().getCpuThrottledMillis()
                        / Math.max(1, task.getFinishedMillis() - task.getStartedMillis())))
                .max()
                .orElse(0);
        return milli < THROTTLED_MILLI_MIN ? 0 : (int) Math.min(1_000, milli);
    }

    /** The tasks of the group whose memory was sampled. */
    public static Stream<Task> measured(String group, List<Task> tasks) {
        return tasks.stream()
                .filter(task -> task.getGroup().equals(group) && task.getUsage().getMeasuredMillis() > 0);
    }

    private static TaskSize used(Task task) {
        TaskUsage usage = task.getUsage();
        long millis = Math.max(usage.getMeasuredMillis(), task.getFinishedMillis() - task.getStartedMillis());
        return TaskSize.newBuilder()
                .setCpuMillicores(usage.getCpuMillis() * 1_000 / millis)
                .setMemoryBytes(usage.getMemoryPeakBytes())
                .setShareMilli(usage.getDeviceMeasuredMillis() == 0 ? 0 : Math.max(1, usage.getDeviceUseMilli()))
                .build();
    }

    private static TaskSize larger(TaskSize one, TaskSize other) {
        return TaskSize.newBuilder()
                .setCpuMillicores(Math.max(one.getCpuMillicores(), other.getCpuMillicores()))
                .setMemoryBytes(Math.max(one.getMemoryBytes(), other.getMemoryBytes()))
                .setShareMilli(Math.max(one.getShareMilli(), other.getShareMilli()))
                .build();
    }
}
