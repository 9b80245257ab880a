package io.surestate.scheduler.losses;

import io.surestate.api.GroupSize;
import io.surestate.api.field.Spreads;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.gang.GroupRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says how a waiting job needs its whole devices arranged, judged by the group that has most of them.
 *
 * @param devices those of all groups, at their minimum size
 * @param tasks the group's minimum size
 * @param together how many of its tasks must share a domain of the level, which is empty if none must
 */
public record DeviceNeed(long devices, int tasks, int devicesPerTask, int tasksPerNode, String level, int together) {

    /** Returns nothing for a job that can take its devices wherever they are. */
    public static Optional<DeviceNeed> of(JobSpec spec) {
        TaskGroup group = Collections.max(spec.getGroupsList(), Comparator.comparingLong(DeviceNeed::devicesOf));
        if (devicesOf(group) < 2) {
            return Optional.empty();
        }
        Topology topology = group.getTopology();
        int tasks = GroupSize.min(group);
        String level = topology.getSliceLevel();
        int together = topology.getSliceTasks();
        if (together < 2) {
            level = Stream.of(topology, spec.getTopology())
                    .flatMap(GroupRequest::requiredLevels)
                    .findFirst()
                    .orElse("");
            together = level.isEmpty() ? 1 : tasks;
        }
        int perNode = Spreads.perNodeMax(topology).orElse(tasks);
        long devices =
                spec.getGroupsList().stream().mapToLong(DeviceNeed::devicesOf).sum();
        return Optional.of(new DeviceNeed(
                        devices, tasks, perTask(group), group.getExclusive() ? 1 : perNode, level, together))
                .filter(need -> need.together > 1 || need.devicesPerTask > 1);
    }

    private static long devicesOf(TaskGroup group) {
        return (long) GroupSize.min(group) * perTask(group);
    }

    private static int perTask(TaskGroup group) {
        return group.getResources().getDevicesList().stream()
                .filter(request -> request.getShareMilli() % DeviceRequirement.WHOLE_MILLI == 0)
                .mapToInt(DeviceRequest::getCount)
                .sum();
    }

    /** Returns how many tasks fit on a node with so many free devices. */
    int tasksOn(int free) {
        return Math.min(tasksPerNode, free / devicesPerTask);
    }
}
