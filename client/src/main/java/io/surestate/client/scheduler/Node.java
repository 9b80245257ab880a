package io.surestate.client.scheduler;

import io.surestate.api.DeviceCondition;
import io.surestate.api.JobClasses;
import io.surestate.api.LabelSelector;
import io.surestate.api.NodePools;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.FreeResources;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** A node that takes tasks, with what is free on it after the placements so far. Belongs to the scheduler's thread. */
public final class Node {
    private final io.surestate.api.v1.Node message;
    private final List<Allocation> allocations;
    private final Readings readings;
    private final Map<Integer, Integer> cores = new TreeMap<>();
    private final Map<Integer, Integer> devices = new TreeMap<>();
    private long cpuMilli;
    private long deviceMilli;
    private long memoryBytes;

    /** Only the counted allocations take from it: a job that moves may use its own again. */
    Node(
            io.surestate.api.v1.Node message,
            Collection<Allocation> allocations,
            Collection<Allocation> counted,
            Readings readings) {
        this.readings = readings;
        this.message = message;
        this.allocations = List.copyOf(allocations);
        FreeResources free = FreeResources.of(message, counted);
        message.getSpec()
                .getNumaList()
                .forEach(numa -> numa.getCoreIdsList().forEach(id -> cores.put(id, free.coreMilli(id))));
        message.getSpec()
                .getDevicesList()
                .forEach(device -> devices.put(device.getOrdinal(), free.deviceMilli(device.getOrdinal())));
        memoryBytes = free.memoryBytes();
        add(Claim.getDefaultInstance(), 1);
    }

    public String name() {
        return message.getName();
    }

    public io.surestate.api.v1.Node message() {
        return message;
    }

    /** Those that the ledger has for it. */
    public List<Allocation> allocations() {
        return allocations;
    }

    /**
     * Returns its latest reading.
     *
     * @throws IllegalStateException the scheduler has not asked for telemetry
     */
    public Reading telemetry() {
        return readings.of(name());
    }

    /** What is free of all cores, in thousandths. */
    public long cpuMilli() {
        return cpuMilli;
    }

    public long memoryBytes() {
        return Math.max(0, memoryBytes);
    }

    /** What is free of all devices, in thousandths. */
    public long deviceMilli() {
        return deviceMilli;
    }

    /** The free thousandths of each core, by id. */
    public Map<Integer, Integer> cores() {
        return Collections.unmodifiableMap(cores);
    }

    /** The free thousandths of each device, by ordinal. */
    public Map<Integer, Integer> devices() {
        return Collections.unmodifiableMap(devices);
    }

    /** Whether {@link Round#place} can put the task here. It heeds node selectors, pools, classes and {@code imexChannel}, but no topology. */
    public boolean fits(Task task) {
        return claim(task, ordinal -> true).isPresent();
    }

    Optional<Claim.Builder> claim(Task task, IntPredicate among) {
        if (task.deviceMilli() > deviceMilli
                || task.cpuMilli() > cpuMilli
                || task.memoryBytes() > memoryBytes()
                || task.job().excluded.contains(name())
                || !admits(task.group())
                || !task.job().channelAllows.test(message.getSpec())) {
            return Optional.empty();
        }
        Claim.Builder claim = Claim.newBuilder().setMemoryBytes(task.memoryBytes());
        return addDevices(claim, task, among) && addCores(claim, task.cpuMilli())
                ? Optional.of(claim)
                : Optional.empty();
    }

    private boolean admits(TaskGroup group) {
        NodeSpec spec = message.getSpec();
        NodeStatus status = message.getStatus();
        return !Task.isBuiltinOnly(group)
                && NodePools.admits(group, spec.getPool())
                && JobClasses.admits(group, spec)
                && (!group.getTrusted()
                        || status.getAttestation().getState() == AttestationState.ATTESTATION_STATE_ATTESTED)
                && DeviceCondition.blocking(status, group).isEmpty()
                && LabelSelector.of(group.getNodeSelectorList()).matches(name(), spec);
    }

    /** A fraction goes to the fullest core that has room, so that whole cores stay whole. */
    private boolean addCores(Claim.Builder claim, long milli) {
        Map<Integer, Integer> chosen = new TreeMap<>();
        cores.forEach((id, free) -> {
            if (free == Task.WHOLE && chosen.size() < milli / Task.WHOLE) {
                chosen.put(id, Task.WHOLE);
            }
        });
        int fraction = (int) (milli % Task.WHOLE);
        if (fraction > 0) {
            cores.entrySet().stream()
                    .filter(core -> core.getValue() >= fraction && !chosen.containsKey(core.getKey()))
                    .min(Map.Entry.comparingByValue())
                    .ifPresent(core -> chosen.put(core.getKey(), fraction));
        }
        chosen.forEach((id, share) -> claim.addCoresBuilder().setCoreId(id).setMilli(share));
        return sum(chosen) == milli;
    }

    /** Shares go to the fullest devices that have room. The request with the fewest candidates chooses first. */
    private boolean addDevices(Claim.Builder claim, Task task, IntPredicate among) {
        Map<Integer, Integer> chosen = new TreeMap<>();
        task.group().getResources().getDevicesList().stream()
                .map(request -> Map.entry(request, candidates(request)))
                .sorted(Comparator.comparingInt(option -> option.getValue().size()))
                .forEachOrdered(option -> option.getValue().stream()
                        .filter(ordinal -> !chosen.containsKey(ordinal)
                                && among.test(ordinal)
                                && devices.getOrDefault(ordinal, 0) >= Task.share(option.getKey()))
                        .limit(option.getKey().getCount())
                        .toList()
                        .forEach(ordinal -> chosen.put(ordinal, Task.share(option.getKey()))));
        chosen.forEach((ordinal, share) ->
                claim.addDevicesBuilder().setOrdinal(ordinal).setMilli(share));
        return sum(chosen) == task.deviceMilli();
    }

    private List<Integer> candidates(DeviceRequest request) {
        return message.getSpec().getDevicesList().stream()
                .filter(device -> serves(device, request))
                .map(Device::getOrdinal)
                .sorted(Comparator.comparingInt(ordinal -> devices.getOrDefault(ordinal, 0)))
                .toList();
    }

    private static boolean serves(Device device, DeviceRequest request) {
        return device.getKind() == request.getKind()
                && device.getPartition().equals(request.getPartition())
                && device.getMemoryBytes() >= request.getMemoryBytes()
                && (request.getModel().isEmpty() || request.getModel().equals(device.getModel()))
                && (request.getVendor().isEmpty() || request.getVendor().equals(device.getVendor()))
                && (request.getModelsCount() == 0 || request.getModelsList().contains(device.getModel()))
                && device.getCapabilitiesList().containsAll(request.getCapabilitiesList());
    }

    /** Amounts may fall below 0, where the leader has placed on a newer state. */
    void add(Claim claim, int sign) {
        memoryBytes += sign * claim.getMemoryBytes();
        claim.getCoresList()
                .forEach(core -> cores.computeIfPresent(core.getCoreId(), (id, free) -> free + sign * core.getMilli()));
        claim.getDevicesList()
                .forEach(device ->
                        devices.computeIfPresent(device.getOrdinal(), (id, free) -> free + sign * device.getMilli()));
        cpuMilli = sum(cores);
        deviceMilli = sum(devices);
    }

    /** Returns the claim without the devices that take no tasks, such as quarantined ones. */
    Claim usable(Claim claim) {
        FreeResources idle = FreeResources.of(message, List.of());
        return claim.toBuilder()
                .clearDevices()
                .addAllDevices(claim.getDevicesList().stream()
                        .filter(device -> idle.deviceMilli(device.getOrdinal()) > 0)
                        .toList())
                .build();
    }

    /** Returns whether more is taken of something in the claim than the node has. */
    boolean lacks(Claim claim) {
        return (claim.getMemoryBytes() > 0 && memoryBytes < 0)
                || claim.getCoresList().stream().anyMatch(core -> cores.getOrDefault(core.getCoreId(), 0) < 0)
                || claim.getDevicesList().stream().anyMatch(device -> devices.getOrDefault(device.getOrdinal(), 0) < 0);
    }

    private static long sum(Map<Integer, Integer> shares) {
        long sum = 0;
        for (int milli : shares.values()) {
            sum += Math.max(0, milli);
        }
        return sum;
    }
}
