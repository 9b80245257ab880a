package io.surestate.scheduler.gang;

import io.surestate.api.Words;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What one node lacks for one more task: millicores, bytes and devices, each of which is 0 if it has enough.
 *
 * @param named describes the missing network, storage or consumable resources
 * @param linkBits the bandwidth that must link each pair of devices if only that is missing, or else 0
 */
record Shortage(String node, long cpuMilli, long memoryBytes, long devices, List<String> named, long linkBits)
        implements Comparable<Shortage> {
    private static final Comparator<Shortage> NEAREST = Comparator.comparingInt(Shortage::kinds)
            .thenComparingLong(Shortage::devices)
            .thenComparingLong(Shortage::cpuMilli)
            .thenComparingLong(Shortage::memoryBytes);

    /** Returns the shortage for one more task than fits on the node. */
    static Shortage ofNext(NodeRow row, Shape shape) {
        return of(row, shape, TaskCapacity.on(row, shape) + 1L);
    }

    /** Returns the shortage for one task on a node where none fits, although each amount may suffice. */
    static Shortage ofOne(NodeRow row, Shape shape) {
        Shortage shortage = of(row, shape, 1);
        if (shortage.kinds() == 0 && shape.others().deviceLinkBits() > 0 && shape.deviceCount() > 1) {
            return new Shortage(row.name(), 0, 0, 0, List.of(), shape.others().deviceLinkBits());
        }
        boolean inPieces = shortage.kinds() == 0
                && !shape.others().numaAligned()
                && !shape.devices().isEmpty();
        return inPieces ? new Shortage(row.name(), 0, 0, 1, List.of(), 0) : shortage;
    }

    private static Shortage of(NodeRow row, Shape shape, long tasks) {
        long memory = Math.max(0, tasks * shape.memoryBytes() - row.memoryFreeBytes());
        long cpu = Math.max(0, tasks * shape.cpuMilli() - row.cpuFreeMilli());
        List<String> named = row.missingNamed(shape, tasks);
        if (cpu == 0 && memory == 0 && named.isEmpty() && !row.fitsBesideDevices(shape)) {
            // The CPU suffices in total but is fragmented, and one more whole core fits any fraction.
            cpu = DeviceRequirement.WHOLE_MILLI;
        }
        long devices = 0;
        for (DeviceRequirement request : shape.devices()) {
            devices += Math.max(0, tasks * request.count() - TaskCapacity.pieces(row, request));
        }
        if (shape.devices().size() > 1) {
            devices = Math.max(devices, new SharedDevices(row, shape.devices()).missing(tasks));
        }
        return new Shortage(row.name(), cpu, memory, devices, named, 0);
    }

    /**
     * Sorts the node that is nearest to fitting first: by the number of missing kinds, then by devices, cores and
     * memory.
     */
    @Override
    public int compareTo(Shortage other) {
        return NEAREST.compare(this, other);
    }

    private int kinds() {
        return (cpuMilli > 0 ? 1 : 0) + (memoryBytes > 0 ? 1 : 0) + (devices > 0 ? 1 : 0) + named.size();
    }

    /** Describes the shortage for users, as in {@code 500m cpu and 128Mi memory more on n1}. */
    String describe() {
        if (linkBits > 0) {
            return "devices on " + node + " that are all joined by " + Words.bitRate(linkBits);
        }
        List<String> parts = new ArrayList<>();
        if (cpuMilli > 0) {
            parts.add(cpuMilli + "m cpu");
        }
        if (memoryBytes > 0) {
            parts.add(Words.bytes(memoryBytes) + " memory");
        }
        if (devices > 0) {
            parts.add(Words.counted(devices, "device"));
        }
        parts.addAll(named);
        return parts.isEmpty()
                ? "cores and devices of one NUMA place on " + node
                : String.join(" and ", parts) + " more on " + node;
    }
}
