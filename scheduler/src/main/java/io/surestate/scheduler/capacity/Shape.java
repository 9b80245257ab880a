package io.surestate.scheduler.capacity;

import io.surestate.api.ExpansionMemory;
import io.surestate.api.Names;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Resources;
import io.surestate.scheduler.rule.BandwidthOrder;
import io.surestate.scheduler.rule.Rules;
import io.surestate.scheduler.rule.Weights;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A task's resource request in compact form; tasks of equal shape are alike to every policy. Immutable; the hash is
 * computed once, because shapes are the keys of the placer's cache. Different device requests of one shape are met by
 * different devices.
 */
public final class Shape {
    private static final Weights STANDARD =
            Rules.STANDARD.of(JobType.JOB_TYPE_BATCH).with(BandwidthOrder.ANY).ofPressure();

    private final long cpuMilli;
    private final long memoryBytes;
    private final List<DeviceRequirement> devices;
    private final ExtendedRequirements others;
    private final TaskFilter[] filters;
    private final Weights pressureWeights;
    private final Resources ofDomains;
    private final long deviceMilli;
    private final int deviceCount;
    private final int hash;

    /**
     * Creates a shape from its amounts.
     *
     * @param cpuMilli millicores, at least 0; whole cores are exclusive, and the fraction lies on one core
     * @param memoryBytes at least 0
     */
    public Shape(long cpuMilli, long memoryBytes, List<DeviceRequirement> devices) {
        this(cpuMilli, memoryBytes, devices, ExtendedRequirements.NONE);
    }

    /** Creates a shape that has further requirements. */
    public Shape(long cpuMilli, long memoryBytes, List<DeviceRequirement> devices, ExtendedRequirements others) {
        this(cpuMilli, memoryBytes, devices, others, STANDARD, Resources.getDefaultInstance());
    }

    private Shape(
            long cpuMilli,
            long memoryBytes,
            List<DeviceRequirement> devices,
            ExtendedRequirements others,
            Weights pressureWeights,
            Resources ofDomains) {
        if (cpuMilli < 0) {
            throw new IllegalArgumentException(Names.message("cpuMilli", Long.toString(cpuMilli), "at least 0"));
        }
        if (memoryBytes < 0) {
            throw new IllegalArgumentException(Names.message("memoryBytes", Long.toString(memoryBytes), "at least 0"));
        }
        this.cpuMilli = cpuMilli;
        this.memoryBytes = memoryBytes;
        this.devices = List.copyOf(devices);
        this.others = others;
        this.filters = others.filters().toArray(new TaskFilter[0]);
        this.pressureWeights = pressureWeights;
        this.ofDomains = ofDomains;
        this.deviceMilli =
                devices.stream().mapToLong(DeviceRequirement::totalMilli).sum();
        this.deviceCount = devices.stream().mapToInt(DeviceRequirement::count).sum();
        this.hash = 31 * (31 * Long.hashCode(cpuMilli) + Long.hashCode(memoryBytes))
                + this.devices.hashCode()
                + 17 * others.hashCode()
                + 13 * pressureWeights.hashCode();
    }

    /** Returns the shape of a job's task, with its cluster-wide resources split off. */
    public static Shape of(Resources ofJob, List<TaskFilter> filters, ClusterConsumables consumables) {
        Resources requested = ExpansionMemory.asClaimed(ofJob);
        List<DeviceRequirement> requests = new ArrayList<>(requested.getDevicesCount());
        for (DeviceRequest request : requested.getDevicesList()) {
            requests.add(ask(request));
        }
        ExtendedRequirements others = new ExtendedRequirements(
                requested.getNetworkBitsPerSecond(),
                requested.getStorageBytes(),
                consumables(requested, consumable -> !consumables.has(consumable.getName())),
                consumables(requested, consumable -> consumables.has(consumable.getName())),
                requested.getNumaAligned(),
                requested.getDeviceLinkBitsPerSecond(),
                filters);
        return new Shape(
                requested.getCpuMillicores(),
                requested.getMemoryBytes(),
                requests,
                others.equals(ExtendedRequirements.NONE) ? ExtendedRequirements.NONE : others,
                STANDARD,
                ofDomains(requested));
    }

    private static Resources ofDomains(Resources requested) {
        if (!requested.hasPower() && !AttachConditions.concern(requested)) {
            return Resources.getDefaultInstance();
        }
        Resources.Builder amounts = Resources.newBuilder()
                .setPower(requested.getPower())
                .setPooledMemoryBytes(requested.getPooledMemoryBytes())
                .setPooledStorageBytes(requested.getPooledStorageBytes());
        return (requested.hasSharedVolume() ? amounts.setSharedVolume(requested.getSharedVolume()) : amounts).build();
    }

    /** Returns the power cap and the pooled amounts of the request. */
    Resources ofDomains() {
        return ofDomains;
    }

    private static List<Countable> consumables(Resources requested, Predicate<Countable> wanted) {
        return requested.getCountablesList().stream().filter(wanted).toList();
    }

    private static DeviceRequirement ask(DeviceRequest request) {
        return new DeviceRequirement(
                request.getKind(),
                request.getModel().isEmpty() ? request.getModelsList() : List.of(request.getModel()),
                request.getCount(),
                request.getShareMilli() == 0 ? DeviceRequirement.WHOLE_MILLI : request.getShareMilli(),
                request.getVendor(),
                request.getPartition(),
                request.getMemoryBytes(),
                request.getCapabilitiesList());
    }

    /** Returns a copy with these weights for node pressure. */
    public Shape withPressureWeights(Weights weights) {
        Weights ofPressure = weights.ofPressure();
        return ofPressure.equals(pressureWeights)
                ? this
                : new Shape(cpuMilli, memoryBytes, devices, others, ofPressure, ofDomains);
    }

    /** Returns the weights of node pressure signals. */
    Weights pressureWeights() {
        return pressureWeights;
    }

    public long cpuMilli() {
        return cpuMilli;
    }

    public long memoryBytes() {
        return memoryBytes;
    }

    public List<DeviceRequirement> devices() {
        return devices;
    }

    public ExtendedRequirements others() {
        return others;
    }

    boolean filtersAllow(NodeRow node) {
        for (TaskFilter filter : filters) {
            if (!filter.allows(node)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the largest extent that any of the filters gives the task. */
    public Extent extent() {
        Extent most = Extent.REQUEST;
        for (TaskFilter filter : filters) {
            most = filter.extent().compareTo(most) > 0 ? filter.extent() : most;
        }
        return most;
    }

    /** Returns the thousandths of all requested devices together. */
    public long deviceMilli() {
        return deviceMilli;
    }

    /** Returns the number of requested devices. */
    public int deviceCount() {
        return deviceCount;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Shape that
                        && hash == that.hash
                        && cpuMilli == that.cpuMilli
                        && memoryBytes == that.memoryBytes
                        && devices.equals(that.devices)
                        && others.equals(that.others)
                        && ofDomains.equals(that.ofDomains)
                        && pressureWeights.equals(that.pressureWeights));
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return cpuMilli + "m cpu, " + memoryBytes + " bytes, " + devices
                + (others.equals(ExtendedRequirements.NONE) ? "" : ", " + others);
    }
}
