package io.surestate.scheduler.policy;

import static io.surestate.scheduler.capacity.DeviceRequirement.WHOLE_MILLI;

import io.surestate.api.v1.DeviceKind;
import io.surestate.scheduler.capacity.DeviceChoice;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import java.util.List;

/**
 * The cost of a placement that unbalances a node's free CPU and devices of one kind, in thousandths of a device.
 *
 * <p>{@link DeviceValueTable} assumes that the best-fitting tasks arrive, so it lets CPU go for nothing until only the leanest tasks fit.
 * Where CPU is scarce there are too few of those, and this cost assumes the average arrival instead ({@link StrandingTable}). By itself
 * that spreads tasks, so taking the room for a multi-device task costs too ({@link MultiDeviceDemand}). Immutable.
 */
final class StrandingCost {
    private static final double STRANDED_WEIGHT = 0.1;
    /**
     * This weight applies if all demand is for several devices. It falls with their fraction, to leave more freedom
     * where they are rare.
     */
    private static final double MULTI_DEVICE_WEIGHT = 0.25;
    /** Only this many of the most frequent task types are considered for stranding. */
    private static final int TASKS_MAX = 256;

    private final DeviceKind kind;
    private final DeviceValueTable values;
    private final StrandingTable stranding;
    private final MultiDeviceDemand multiDevice;

    /**
     * Learns from the arrivals that ask for no other kind of device.
     *
     * @param parts arrivals, most frequent first
     * @param nodes are read now
     */
    StrandingCost(
            DeviceKind kind,
            List<ShapeFrequencies.Part> parts,
            SizePrices prices,
            DeviceValueTable values,
            List<NodeRow> nodes) {
        this.kind = kind;
        this.values = values;
        List<ShapeFrequencies.Part> ofKind = parts.stream()
                .filter(part -> part.shape().devices().stream().allMatch(request -> request.kind() == kind))
                .toList();
        multiDevice = new MultiDeviceDemand(ofKind);
        stranding = table(
                kind,
                ofKind.stream().limit(TASKS_MAX).map(part -> task(part, prices)).toList(),
                nodes);
    }

    private static StrandingTable.Task task(ShapeFrequencies.Part part, SizePrices prices) {
        double deviceMilli = part.shape().devices().stream()
                .mapToDouble(request -> request.count() * prices.worth(request.milli()))
                .sum();
        return new StrandingTable.Task(part.shape().cpuMilli(), deviceMilli, part.weight());
    }

    /**
     * Builds the table for the largest node with such devices. All CPU of those nodes counts as much as all their
     * devices.
     */
    private static StrandingTable table(DeviceKind kind, List<StrandingTable.Task> tasks, List<NodeRow> nodes) {
        long cpu = 0;
        long devices = 0;
        long cpuMax = 0;
        long devicesMax = 0;
        for (NodeRow row : nodes) {
            long milli = 0;
            for (int position = 0; position < row.deviceCount(); position++) {
                milli += row.deviceClass(position).kind() == kind ? WHOLE_MILLI : 0;
            }
            if (milli > 0) {
                cpu += row.cpuCapacityMilli();
                devices += milli;
                cpuMax = Math.max(cpuMax, row.cpuCapacityMilli());
                devicesMax = Math.max(devicesMax, milli);
            }
        }
        return new StrandingTable(tasks, cpuMax, devicesMax, cpu == 0 ? 0 : (double) devices / cpu);
    }

    /**
     * Returns the cost, which is negative if the placement improves the balance, and 0 on a node without such devices.
     */
    double of(Shape shape, NodeRow node, DeviceChoice choice) {
        int devices = 0;
        double usable = 0;
        int whole = 0;
        for (int position = 0; position < node.deviceCount(); position++) {
            if (node.deviceClass(position).kind() == kind) {
                int free = node.deviceFreeMilli(position);
                devices++;
                usable += usable(free);
                whole += free == WHOLE_MILLI ? 1 : 0;
            }
        }
        if (devices == 0) {
            return 0;
        }
        double before = cost(devices, usable, whole, node.cpuFreeMilli(), node.memoryFreeBytes());
        for (int i = 0; i < choice.size(); i++) {
            if (node.deviceClass(choice.position(i)).kind() == kind) {
                int free = node.deviceFreeMilli(choice.position(i));
                usable += usable(free - choice.milli(i)) - usable(free);
                whole -= free == WHOLE_MILLI ? 1 : 0;
            }
        }
        long cpuLeft = node.cpuFreeMilli() - shape.cpuMilli();
        return cost(devices, usable, whole, cpuLeft, node.memoryFreeBytes() - shape.memoryBytes()) - before;
    }

    private double usable(int freeMilli) {
        return freeMilli == WHOLE_MILLI ? WHOLE_MILLI : values.unconstrained(freeMilli);
    }

    private double cost(int devices, double usableMilli, int wholeDevices, long cpuMilli, long memoryBytes) {
        return STRANDED_WEIGHT * stranding.stranded(cpuMilli, usableMilli)
                - MULTI_DEVICE_WEIGHT
                        * multiDevice.part()
                        * multiDevice.fitting(devices, wholeDevices, cpuMilli, memoryBytes);
    }
}
