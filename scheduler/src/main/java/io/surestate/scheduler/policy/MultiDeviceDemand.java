package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.Shape;
import java.util.Arrays;
import java.util.List;

/** The demand of tasks that need several whole devices on one node. Immutable. */
final class MultiDeviceDemand {
    /** Only this many of the most frequent task types are considered. */
    private static final int TASKS_MAX = 64;

    /** @param part the fraction of the device demand that is of this type */
    private record Task(int devices, long cpuMilli, long memoryBytes, double part) {}

    private final Task[] tasks;
    private final double partOfDemand;

    /** @param parts arrivals, most frequent first */
    MultiDeviceDemand(List<ShapeFrequencies.Part> parts) {
        double demand = parts.stream()
                .mapToDouble(part -> part.weight() * part.shape().deviceMilli())
                .sum();
        tasks = parts.stream()
                .filter(part -> needsSeveralWholeDevices(part.shape()))
                .limit(TASKS_MAX)
                .map(part -> task(part.shape(), part.weight() * part.shape().deviceMilli() / demand))
                .toArray(Task[]::new);
        partOfDemand = Arrays.stream(tasks).mapToDouble(Task::part).sum();
    }

    private static boolean needsSeveralWholeDevices(Shape shape) {
        return shape.deviceCount() > 1
                && shape.deviceMilli() == (long) shape.deviceCount() * DeviceRequirement.WHOLE_MILLI;
    }

    private static Task task(Shape shape, double part) {
        return new Task(shape.deviceCount(), shape.cpuMilli(), shape.memoryBytes(), part);
    }

    /** Returns these tasks' fraction of all device demand. */
    double part() {
        return partOfDemand;
    }

    /**
     * Returns the thousandths of a device that the task types fitting these free amounts ask for, each weighted by its part of the demand.
     *
     * <p>Running tasks end, so a type that needs all devices of the node also counts with the cube of the fraction of its room that is
     * free. Small tasks therefore fill the fuller nodes, and the emptier ones become idle. For a smaller type, such credit would send
     * them to idle nodes. The credit falls with {@link #part}, because it strands devices where few tasks gain from it.
     */
    double fitting(int nodeDevices, int wholeDevices, long cpuMilli, long memoryBytes) {
        double sum = 0;
        for (Task task : tasks) {
            double room = Math.min(
                    fraction(wholeDevices, task.devices),
                    Math.min(fraction(cpuMilli, task.cpuMilli), fraction(memoryBytes, task.memoryBytes)));
            double credit = Math.floor(room) + (task.devices == nodeDevices ? partOfDemand * room * room * room : 0);
            sum += credit * task.part * task.devices * DeviceRequirement.WHOLE_MILLI;
        }
        return sum;
    }

    private static double fraction(long free, long needed) {
        return free >= needed ? 1 : (double) Math.max(0, free) / needed;
    }
}
