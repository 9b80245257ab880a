package io.surestate.sim.external;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.Locale;
import java.util.stream.IntStream;

/** Describes the nodes of traces that only count cores, memory and GPUs. */
public final class PlainNodes {
    public static final int GPUS_PER_NODE = 8;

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

    /** Returns a cluster with this many GPUs or cores. The last node may have fewer than the others. */
    public static VirtualCluster cluster(int total, int perNode, boolean gpus) {
        VirtualCluster cluster = VirtualCluster.empty();
        for (int first = 0; first < total; first += perNode) {
            int count = Math.min(perNode, total - first);
            cluster.register(
                    String.format(Locale.ROOT, "node-%05d", first / perNode),
                    spec(gpus ? 0 : count, 0, gpus ? count : 0, ""));
        }
        return cluster;
    }
}
