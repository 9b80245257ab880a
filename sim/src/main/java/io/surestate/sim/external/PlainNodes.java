package io.surestate.sim.external;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import java.util.stream.IntStream;

/** Describes the nodes of traces that only count cores, memory and GPUs. */
public final class PlainNodes {
    private PlainNodes() {}

    /** Returns a node with one NUMA node, and GPUs of one model. */
    public static NodeSpec spec(int cores, long memoryBytes, int gpus, String model) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(memoryBytes);
        spec.addNumaBuilder()
                .setMemoryBytes(memoryBytes)
                .addAllCoreIds(IntStream.range(0, cores).boxed().toList());
        for (int ordinal = 0; ordinal < gpus; ordinal++) {
            spec.addDevicesBuilder()
                    .setOrdinal(ordinal)
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setModel(model)
                    .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
        }
        return spec.build();
    }
}
