package io.surestate.slurm.format;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Resources;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Holds Slurm's trackable resources of a whole job. */
public record Tres(long millicores, long memoryBytes, Map<DeviceKind, Long> devices) {
    public static final Tres NONE = new Tres(0, 0, Map.of());

    /** The kinds are sorted, and those without a device are left out. */
    public Tres {
        Map<DeviceKind, Long> present = new TreeMap<>(devices);
        present.values().removeIf(count -> count == 0);
        devices = Collections.unmodifiableMap(present);
    }

    public static Tres of(Resources request) {
        return new Tres(
                request.getCpuMillicores(),
                request.getMemoryBytes(),
                request.getDevicesList().stream()
                        .collect(Collectors.toMap(
                                DeviceRequest::getKind, device -> (long) device.getCount(), Long::sum)));
    }

    public static Tres of(List<Allocation> allocations, Map<String, NodeSpec> hardware) {
        long millicores = 0;
        long memory = 0;
        Map<DeviceKind, Long> devices = new TreeMap<>();
        for (Allocation held : allocations) {
            NodeSpec node = hardware.getOrDefault(held.getNode(), NodeSpec.getDefaultInstance());
            millicores += held.getClaim().getCoresList().stream()
                    .mapToLong(CoreShare::getMilli)
                    .sum();
            memory += held.getClaim().getMemoryBytes();
            held.getClaim()
                    .getDevicesList()
                    .forEach(share -> devices.merge(DeviceNames.kind(node, share.getOrdinal()), 1L, Long::sum));
        }
        return new Tres(millicores, memory, devices);
    }

    public long count(DeviceKind kind) {
        return devices.getOrDefault(kind, 0L);
    }

    public long gpus() {
        return count(DeviceKind.DEVICE_KIND_GPU);
    }

    /** Lists the devices, each kind in a format such as {@code gres/%s=%d}. */
    public String gres(String format) {
        return devices.entrySet().stream()
                .map(kind -> String.format(Locale.ROOT, format, DeviceNames.of(kind.getKey()), kind.getValue()))
                .collect(Collectors.joining(","));
    }

    public Tres plus(Tres other) {
        Map<DeviceKind, Long> sum = new TreeMap<>(devices);
        other.devices.forEach((kind, count) -> sum.merge(kind, count, Long::sum));
        return new Tres(millicores + other.millicores, memoryBytes + other.memoryBytes, sum);
    }

    /** Formats the amounts as squeue and scontrol do. Without weights, Slurm bills the CPUs. */
    public String text(LongFunction<String> size, OptionalLong nodes, boolean billed) {
        return "cpu=" + cpus() + ",mem=" + size.apply(memoryBytes)
                + (nodes.isPresent() ? ",node=" + nodes.getAsLong() : "")
                + (billed ? ",billing=" + cpus() : "")
                + (devices.isEmpty() ? "" : "," + gres("gres/%s=%d"));
    }

    public long cpus() {
        return SlurmText.cpus(millicores);
    }
}
