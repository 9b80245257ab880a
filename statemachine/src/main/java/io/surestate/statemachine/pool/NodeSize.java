package io.surestate.statemachine.pool;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.util.Comparator;

/**
 * The amounts by which a node is compared with what it should have.
 *
 * @param devices whole ones
 * @param deviceMemoryBytes of the largest device
 */
public record NodeSize(int devices, int cores, long memoryBytes, long deviceMemoryBytes)
        implements Comparable<NodeSize> {
    private static final Comparator<NodeSize> ORDER = Comparator.comparingInt(NodeSize::devices)
            .thenComparingInt(NodeSize::cores)
            .thenComparingLong(NodeSize::memoryBytes)
            .thenComparingLong(NodeSize::deviceMemoryBytes);

    public static NodeSize of(NodeSpec node) {
        int devices = 0;
        int cores = 0;
        long deviceMemory = 0;
        for (Device device : node.getDevicesList()) {
            devices += device.getParentPlusOne() == 0 ? 1 : 0;
            deviceMemory = Math.max(deviceMemory, device.getMemoryBytes());
        }
        for (NumaNode numa : node.getNumaList()) {
            cores += numa.getCoreIdsCount();
        }
        return new NodeSize(devices, cores, node.getMemoryBytes(), deviceMemory);
    }

    /** The larger of each amount. */
    NodeSize max(NodeSize other) {
        return new NodeSize(
                Math.max(devices, other.devices),
                Math.max(cores, other.cores),
                Math.max(memoryBytes, other.memoryBytes),
                Math.max(deviceMemoryBytes, other.deviceMemoryBytes));
    }

    /** Whether a device, a core or a tenth of the memory is gone. Memory differs a little from boot to boot. */
    boolean hasLostSince(NodeSize earlier) {
        return devices < earlier.devices || cores < earlier.cores || memoryBytes < earlier.memoryBytes / 10 * 9;
    }

    @Override
    public int compareTo(NodeSize other) {
        return ORDER.compare(this, other);
    }
}
