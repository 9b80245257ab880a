package io.surestate.statemachine.pool;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import java.util.stream.IntStream;

/** Describes nodes that have not registered yet. Pure. */
final class NodeTemplates {
    private NodeTemplates() {}

    static NodeSpec spec(NodeTemplate template) {
        NodeSpec.Builder spec = NodeSpec.newBuilder()
                .addAllLabels(template.getLabelsList())
                .setSockets(1)
                .setMemoryBytes(template.getMemoryBytes());
        spec.addNumaBuilder()
                .addAllCoreIds(IntStream.range(0, template.getCores()).boxed().toList())
                .setMemoryBytes(template.getMemoryBytes());
        for (int ordinal = 0; ordinal < template.getGpus(); ordinal++) {
            spec.addDevicesBuilder()
                    .setOrdinal(ordinal)
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setModel(template.getGpuModel())
                    .setMemoryBytes(template.getGpuMemoryBytes())
                    .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
        }
        return spec.build();
    }

    /** The hardware of a node, without what identifies or locates it. */
    static NodeSpec like(NodeSpec registered) {
        NodeSpec.Builder spec = registered.toBuilder()
                .clearDomains()
                .clearHostname()
                .clearAddress()
                .clearAddresses();
        spec.getDevicesBuilderList()
                .forEach(device -> device.clearHardwareId().setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        return spec.build();
    }
}
