package io.surestate.api.quota;

import io.surestate.api.ExpansionMemory;
import io.surestate.api.GroupSize;
import io.surestate.api.Quotas;
import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.Resources;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Measures requests, claims and nodes in the resources of quotas. Immutable. */
public final class QuotaMeter {
    private static final long WHOLE_MILLI = 1_000;
    /** The size of a job counts this many cores, or bytes, like one device. */
    private static final long CORES_PER_DEVICE = 16;

    private static final long BYTES_PER_DEVICE = 128L << 30;

    private final Map<String, List<String>> classesByModel = new LinkedHashMap<>();

    public QuotaMeter(List<AcceleratorModel> table) {
        for (AcceleratorModel model : table) {
            List<String> classes = model.getClassesList().stream()
                    .filter(name -> Quotas.isDevice(name) && !Quotas.DEVICE_KINDS.contains(name))
                    .toList();
            classesByModel.put(model.getModel(), classes);
        }
    }

    /** Returns the size of a request in millicores or their equivalent, which is at least 1. */
    public static int size(Quantities request) {
        double devices = request.devices().doubleValue() * CORES_PER_DEVICE;
        double memory = request.get(Quotas.MEMORY).doubleValue() / BYTES_PER_DEVICE * CORES_PER_DEVICE * WHOLE_MILLI;
        return (int) Math.max(Math.max(1, request.get(Quotas.CPU).doubleValue()), Math.max(devices, memory));
    }

    public Quantities of(Claim claim, NodeSpec node) {
        Map<String, Long> amounts = new LinkedHashMap<>();
        amounts.put(
                Quotas.CPU,
                claim.getCoresList().stream().mapToLong(CoreShare::getMilli).sum());
        amounts.put(Quotas.MEMORY, claim.getMemoryBytes());
        for (DeviceShare share : claim.getDevicesList()) {
            find(node.getDevicesList(), share)
                    .or(() -> find(node.getVanishedDevicesList(), share))
                    .map(this::resources)
                    .orElse(List.of())
                    .forEach(resource -> amounts.merge(resource, (long) share.getMilli(), Long::sum));
        }
        return Quantities.of(amounts);
    }

    private static Optional<Device> find(List<Device> devices, DeviceShare share) {
        for (Device device : devices) {
            if (device.getOrdinal() == share.getOrdinal()) {
                return Optional.of(device);
            }
        }
        return Optional.empty();
    }

    /** A partitioned device counts as its partitions. */
    public Quantities capacity(NodeSpec node) {
        Map<String, Long> amounts = new LinkedHashMap<>();
        amounts.put(
                Quotas.CPU,
                WHOLE_MILLI
                        * node.getNumaList().stream()
                                .mapToLong(NumaNode::getCoreIdsCount)
                                .sum());
        amounts.put(Quotas.MEMORY, node.getMemoryBytes());
        Set<Integer> partitioned = node.getDevicesList().stream()
                .map(device -> device.getParentPlusOne() - 1)
                .collect(Collectors.toCollection(TreeSet::new));
        node.getDevicesList().stream()
                .filter(device -> !partitioned.contains(device.getOrdinal()))
                .forEach(device ->
                        resources(device).forEach(resource -> amounts.merge(resource, WHOLE_MILLI, Long::sum)));
        return Quantities.of(amounts);
    }

    /** Returns whether the node has a device of one of these kinds or classes. */
    public boolean hasAny(NodeSpec node, Set<String> resources) {
        return node.getDevicesList().stream().anyMatch(device -> !Collections.disjoint(resources(device), resources));
    }

    private List<String> resources(Device device) {
        List<String> resources = new ArrayList<>(classes(device.getModel()));
        resources.add(Quotas.name(device.getKind()));
        return resources;
    }

    private List<String> classes(String model) {
        return classesByModel.getOrDefault(model, List.of());
    }

    /**
     * Returns what one task takes wherever it runs. A device class counts only if all acceptable models belong to it.
     */
    public Quantities perTask(Resources requested) {
        Map<String, Long> amounts = new LinkedHashMap<>();
        amounts.put(Quotas.CPU, requested.getCpuMillicores());
        amounts.put(Quotas.MEMORY, ExpansionMemory.asClaimed(requested).getMemoryBytes());
        for (DeviceRequest request : requested.getDevicesList()) {
            long milli = request.getCount() * (request.getShareMilli() == 0 ? WHOLE_MILLI : request.getShareMilli());
            amounts.merge(Quotas.name(request.getKind()), milli, Long::sum);
            List<String> models = request.getModel().isEmpty() ? request.getModelsList() : List.of(request.getModel());
            models.stream()
                    .limit(1)
                    .flatMap(first -> classes(first).stream())
                    .filter(name ->
                            models.stream().allMatch(model -> classes(model).contains(name)))
                    .forEach(name -> amounts.merge(name, milli, Long::sum));
        }
        return Quantities.of(amounts);
    }

    /** Returns what a job takes at its minimum size. */
    public Quantities atLeast(JobSpec spec) {
        return spec.getGroupsList().stream()
                .map(group -> perTask(group.getResources()).times(GroupSize.min(group)))
                .reduce(Quantities.ZERO, Quantities::plus);
    }
}
