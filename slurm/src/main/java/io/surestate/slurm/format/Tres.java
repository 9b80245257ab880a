package io.surestate.slurm.format;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Resources;
import io.surestate.command.input.Values;
import io.surestate.slurm.SlurmMode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/** Holds Slurm's trackable resources of a whole job. */
public record Tres(long millicores, long memoryBytes, long gpus) {
    /** A device that its node does not list any more counts as a GPU. */
    public static Tres of(List<Allocation> allocations, Map<String, NodeSpec> hardware) {
        long millicores = 0;
        long memory = 0;
        long gpus = 0;
        for (Allocation held : allocations) {
            NodeSpec node = hardware.getOrDefault(held.getNode(), NodeSpec.getDefaultInstance());
            millicores += held.getClaim().getCoresList().stream()
                    .mapToLong(CoreShare::getMilli)
                    .sum();
            memory += held.getClaim().getMemoryBytes();
            gpus += held.getClaim().getDevicesList().stream()
                    .filter(share -> node.getDevicesList().stream()
                            .noneMatch(device -> device.getOrdinal() == share.getOrdinal()
                                    && device.getKind() != DeviceKind.DEVICE_KIND_GPU))
                    .count();
        }
        return new Tres(millicores, memory, gpus);
    }

    public static long gpus(Resources resources) {
        return resources.getDevicesList().stream()
                .filter(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .mapToLong(DeviceRequest::getCount)
                .sum();
    }

    public Tres plus(Tres other) {
        return new Tres(millicores + other.millicores, memoryBytes + other.memoryBytes, gpus + other.gpus);
    }

    /** Formats the amounts as squeue and scontrol do. Without weights, Slurm bills the CPUs. */
    public String text(LongFunction<String> size, OptionalLong nodes, boolean billed) {
        return "cpu=" + cpus() + ",mem=" + size.apply(memoryBytes)
                + (nodes.isPresent() ? ",node=" + nodes.getAsLong() : "")
                + (billed ? ",billing=" + cpus() : "")
                + (gpus == 0 ? "" : ",gres/gpu=" + gpus);
    }

    /** Returns the format of the memory of nodes and partitions. */
    public static LongFunction<String> sizeOfNodes(SlurmMode mode) {
        return mode.printsGresAsSlurm() ? SlurmText::size : bytes -> bytes / Values.MEBIBYTE + "M";
    }

    public long cpus() {
        return SlurmText.cpus(millicores);
    }
}
