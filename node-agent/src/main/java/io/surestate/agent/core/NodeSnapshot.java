package io.surestate.agent.core;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceReport;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A snapshot of the node's hardware and health. Immutable.
 *
 * @param spec with the devices' health
 * @param faults the fault of each unhealthy device, by ordinal
 * @param conditions ascending by name
 */
public record NodeSnapshot(NodeSpec spec, Map<Integer, String> faults, NodeConditionList conditions) {
    public NodeSnapshot {
        faults = Map.copyOf(faults);
    }

    /** A healthy node. */
    public static NodeSnapshot of(NodeSpec spec) {
        return new NodeSnapshot(spec, Map.of(), NodeConditionList.getDefaultInstance());
    }

    /** Whether the hardware is equal, ignoring health; otherwise the node must register again. */
    boolean hasShapeOf(NodeSnapshot other) {
        return spec.equals(other.spec) || shape().equals(other.shape());
    }

    /** Returns the spec without the devices' variables, which stay on the node. */
    NodeSpec forServers() {
        NodeSpec.Builder sent = spec.toBuilder();
        sent.getDevicesBuilderList().forEach(Device.Builder::clearEnv);
        return sent.build();
    }

    private NodeSpec shape() {
        NodeSpec.Builder shape = forServers().toBuilder();
        shape.getDevicesBuilderList().forEach(device -> device.clearHealth());
        return shape.build();
    }

    /** Of each device, ascending by ordinal. */
    List<DeviceReport> health() {
        return spec.getDevicesList().stream()
                .map(device -> DeviceReport.newBuilder()
                        .setOrdinal(device.getOrdinal())
                        .setHealth(device.getHealth())
                        .setReason(faults.getOrDefault(device.getOrdinal(), ""))
                        .build())
                .toList();
    }

    /** The health of the unhealthy devices. */
    List<DeviceReport> unhealthy() {
        return health().stream()
                .filter(report -> report.getHealth() == DeviceHealth.DEVICE_HEALTH_UNHEALTHY)
                .toList();
    }

    /** The health of each device by its ordinal. */
    static Map<Integer, DeviceHealth> byOrdinal(List<DeviceReport> reports) {
        Map<Integer, DeviceHealth> health = new TreeMap<>();
        reports.forEach(report -> health.put(report.getOrdinal(), report.getHealth()));
        return health;
    }
}
