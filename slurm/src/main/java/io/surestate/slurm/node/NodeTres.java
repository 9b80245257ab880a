package io.surestate.slurm.node;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceKindUsage;
import io.surestate.api.v1.NodeUsage;
import io.surestate.command.cluster.NodeLists;
import io.surestate.slurm.format.DeviceNames;
import io.surestate.slurm.format.Tres;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Counts the trackable resources of a node. Pure. */
final class NodeTres {
    private NodeTres() {}

    static Tres configured(NodeLists.Entry node) {
        NodeUsage usage = node.usage();
        return new Tres(
                usage.getCpuMillicoresTotal(), usage.getMemoryBytesTotal(), devices(node, DeviceKindUsage::getTotal));
    }

    static Tres allocated(NodeLists.Entry node) {
        NodeUsage usage = node.usage();
        return new Tres(
                usage.getCpuMillicoresTotal() - usage.getCpuMillicoresFree(),
                usage.getMemoryBytesTotal() - usage.getMemoryBytesFree(),
                devices(node, kind -> kind.getTotal() - kind.getFree()));
    }

    private static Map<DeviceKind, Long> devices(NodeLists.Entry node, ToIntFunction<DeviceKindUsage> count) {
        NodeUsage usage = node.usage();
        List<DeviceKindUsage> kinds = usage.getDeviceKindsCount() > 0
                ? usage.getDeviceKindsList()
                : List.of(DeviceKindUsage.newBuilder()
                        .setKind(DeviceNames.onlyKind(node.node().getSpec()))
                        .setTotal(usage.getDevicesTotal())
                        .setFree(usage.getDevicesFree())
                        .build());
        return kinds.stream()
                .collect(Collectors.toMap(DeviceKindUsage::getKind, kind -> (long) count.applyAsInt(kind)));
    }
}
