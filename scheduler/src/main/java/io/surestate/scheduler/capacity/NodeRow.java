package io.surestate.scheduler.capacity;

import io.surestate.api.DeviceCondition;
import io.surestate.api.Names;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.rule.Rule;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The free resources of one node: cores, bytes of memory, thousandths of each device, and consumables. Devices are
 * addressed by their position, which ascends with their ordinal. Only its {@link ClusterCapacity} changes a row. Not
 * thread-safe.
 */
public final class NodeRow {
    /** A node with at least this penalty is used only if a job fits nowhere else. It exceeds that of all pressure rules together. */
    public static final int LAST_RESORT = SchedulingLimits.RULE_WEIGHT_MAX * Rule.values().length;

    private final String name;
    private final NodeSpec spec;
    private final long epoch;
    private final boolean attested;
    private final List<DeviceCondition> deviceConditions;
    private final int penalty;
    private final Set<Rule> pressure;
    private final NodeBandwidth bandwidth;
    private final Cores cores;
    private final long memoryCapacityBytes;
    private final Devices devices;
    private final long devicesUsableMilli;
    private final DeviceLinks links;
    private final NodeConsumables named;
    private final PcieSwitches switches;
    private final int[] numaNodes;
    private long memoryFreeBytes;

    NodeRow(NodeRowBuilder from) {
        name = from.name;
        spec = from.spec;
        epoch = from.epoch;
        attested = from.attested;
        deviceConditions = from.deviceConditions;
        penalty = from.penalty;
        pressure = from.pressure;
        bandwidth = NodeBandwidth.of(from.named, from.degradedPort);
        memoryCapacityBytes = from.memoryCapacityBytes;
        memoryFreeBytes = from.memoryFreeBytes;
        CoreLayout layout = from.layout();
        cores = from.buildCores(layout);
        numaNodes = layout.distinctNumaNodes;
        devices = from.buildDevices();
        devicesUsableMilli = Math.max(from.devicesUsableMilli, devices.freeMilli());
        links = from.buildLinks(devices);
        named = new NodeConsumables(from.named);
        switches = from.buildSwitches(devices, named);
    }

    /** Returns a builder for a row that has no resources yet. */
    public static NodeRowBuilder builder(String name) {
        return new NodeRowBuilder(name);
    }

    public String name() {
        return name;
    }

    /** Returns the node's labels and hardware. */
    public NodeSpec spec() {
        return spec;
    }

    public boolean isAttested() {
        return attested;
    }

    public List<DeviceCondition> deviceConditions() {
        return deviceConditions;
    }

    public long epoch() {
        return epoch;
    }

    /** Returns the node's penalty for a task of that shape; lower penalties win over any policy score. */
    public int penalty(Shape shape) {
        return pressure.isEmpty() ? penalty : penalty + shape.pressureWeights().penalty(pressure);
    }

    public long cpuCapacityMilli() {
        return cores.capacityMilli();
    }

    public long cpuFreeMilli() {
        return cores.freeMilli();
    }

    public long memoryCapacityBytes() {
        return memoryCapacityBytes;
    }

    public long memoryFreeBytes() {
        return memoryFreeBytes;
    }

    public int deviceCount() {
        return devices.count();
    }

    public DeviceClass deviceClass(int position) {
        return devices.classes().get(devices.classOf(position));
    }

    /** Returns the classes of its devices, each once, in the order of first appearance. */
    public List<DeviceClass> deviceClasses() {
        return devices.classes();
    }

    public int deviceOrdinal(int position) {
        return devices.ordinal(position);
    }

    /** Returns the free thousandths of the device at that position, from 0 to 1000. */
    public int deviceFreeMilli(int position) {
        return devices.free(position);
    }

    /** Returns the free thousandths of all devices together. */
    public long devicesFreeMilli() {
        return devices.freeMilli();
    }

    /** Returns how many tasks of that class were placed here and not released. */
    public int held(Demand demand) {
        return devices.held(demand);
    }

    /** Returns whether the node has any resources, free or not. */
    public boolean hasAnything() {
        return cpuCapacityMilli() > 0 || memoryCapacityBytes > 0 || deviceCount() > 0;
    }

    NodeBandwidth bandwidth() {
        return bandwidth;
    }

    Cores cores() {
        return cores;
    }

    DeviceLinks links() {
        return links;
    }

    PcieSwitches switches() {
        return switches;
    }

    NodeConsumables named() {
        return named;
    }

    Devices devices() {
        return devices;
    }

    /**
     * Returns whether the shape fits, apart from its devices. A node that is out of use has no resources, and refuses
     * even an empty request.
     */
    public boolean fitsBesideDevices(Shape shape) {
        return hasAnything()
                && shape.memoryBytes() <= memoryFreeBytes
                && cores.fits(shape.cpuMilli())
                && named.fits(shape.others())
                && shape.filtersAllow(this);
    }

    /** Returns whether all cores and memory are free. */
    public boolean isIdle() {
        return memoryFreeBytes == memoryCapacityBytes && cpuFreeMilli() == cpuCapacityMilli();
    }

    /** Returns whether no allocation holds a part of a usable device. */
    public boolean hasAllDevicesFree() {
        return devices.freeMilli() >= devicesUsableMilli;
    }

    /** Returns the NUMA nodes that have cores. */
    IntStream numaNodes() {
        return Arrays.stream(numaNodes);
    }

    boolean coresFitIn(Shape shape, int numaNode) {
        return cores.fitsIn(shape.cpuMilli(), numaNode);
    }

    /** Describes the consumables missing for this many tasks, if any. */
    public List<String> missingNamed(Shape shape, long tasks) {
        return named.missing(shape.others(), tasks);
    }

    /** Returns for how many tasks of the shape the free consumables suffice at most. */
    public long timesNamed(Shape shape) {
        return named.times(shape.others());
    }

    /**
     * Takes the resources of a fit for a sign of -1, and releases them for 1. It changes all or none: each part checks before it changes,
     * and memory goes last because it cannot fail after its check.
     */
    void change(Fit fit, int sign) {
        long memory = memoryFreeBytes + sign * fit.memoryBytes();
        if (memory < 0 || memory > memoryCapacityBytes) {
            throw new IllegalArgumentException(Names.message(
                    "memoryBytes", Long.toString(fit.memoryBytes()), "free stays in 0-" + memoryCapacityBytes));
        }
        cores.change(fit, sign);
        try {
            named.change(fit.named(), sign);
        } catch (IllegalArgumentException refused) {
            cores.change(fit, -sign);
            throw refused;
        }
        try {
            devices.change(fit, sign);
        } catch (IllegalArgumentException refused) {
            named.change(fit.named(), -sign);
            cores.change(fit, -sign);
            throw refused;
        }
        memoryFreeBytes = memory;
    }

    /**
     * Returns whether every shape fits and scores the same on both rows. That holds if their free amounts are equal,
     * with devices in any order.
     */
    public boolean sameState(NodeRow that) {
        return memoryFreeBytes == that.memoryFreeBytes
                && memoryCapacityBytes == that.memoryCapacityBytes
                && cores.getClass() == that.cores.getClass()
                && cores.capacityMilli() == that.cores.capacityMilli()
                && cores.fitKey() == that.cores.fitKey()
                && Arrays.equals(numaNodes, that.numaNodes)
                && devicesUsableMilli == that.devicesUsableMilli
                && named.sameState(that.named)
                && devices.sameState(that.devices);
    }

    /** Returns a hash that is equal for rows with the {@link #sameState}. */
    public long stateHash() {
        long hash = devices.stateHash(memoryFreeBytes) * 31 + cores.fitKey();
        hash = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
        return hash ^ (hash >>> 32);
    }
}
