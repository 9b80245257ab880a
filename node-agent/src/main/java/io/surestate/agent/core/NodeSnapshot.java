package io.surestate.agent.core;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceReport;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A snapshot of the node's hardware and health. Immutable.
 *
 * @param spec with the devices' health
 * @param faults the fault of each unhealthy device, by ordinal
 * @param conditions ascending by name
 * @param leftoverMemory has the devices whose only fault is memory that a task has left taken
 */
public record NodeSnapshot(
        NodeSpec spec, Map<Integer, String> faults, NodeConditionList conditions, Set<Integer> leftoverMemory) {
    public NodeSnapshot {
        faults = Map.copyOf(faults);
        leftoverMemory = Set.copyOf(leftoverMemory);
    }

    public NodeSnapshot(NodeSpec spec, Map<Integer, String> faults, NodeConditionList conditions) {
        this(spec, faults, conditions, Set.of());
    }

    /** Returns the snapshot with these devices withheld for these reasons, unless they have a fault. */
    public NodeSnapshot withLeftoverMemory(Map<Integer, String> reasons) {
        NodeSpec.Builder changed = spec.toBuilder();
        Map<Integer, String> all = new TreeMap<>(faults);
        Set<Integer> withheld = new HashSet<>();
        for (Device.Builder device : changed.getDevicesBuilderList()) {
            String reason = reasons.get(device.getOrdinal());
            if (reason != null && all.putIfAbsent(device.getOrdinal(), reason) == null) {
                device.setHealth(DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
                withheld.add(device.getOrdinal());
            }
        }
        return new NodeSnapshot(changed.build(), all, conditions, withheld);
    }

    public NodeSnapshot with(DataSetRoom room) {
        return new NodeSnapshot(
                spec, faults, conditions.toBuilder().setDataSetRoom(room).build(), leftoverMemory);
    }

    /** A healthy node. */
    public static NodeSnapshot of(NodeSpec spec) {
        return new NodeSnapshot(spec, Map.of(), NodeConditionList.getDefaultInstance());
    }

    /** Whether the hardware is equal, ignoring health; otherwise the node must register again. */
    boolean hasShapeOf(NodeSnapshot other) {
        return spec.equals(other.spec) || shape().equals(other.shape());
    }

    boolean hasNvlinkDomainOf(NodeSnapshot other) {
        return Supernodes.nvlinkDomain(spec).equals(Supernodes.nvlinkDomain(other.spec));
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
                        .setLeftoverMemory(leftoverMemory.contains(device.getOrdinal()))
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

    /** The health of each device by its ordinal, without the reason, whose changes are not reported. */
    static Map<Integer, DeviceReport> byOrdinal(List<DeviceReport> reports) {
        Map<Integer, DeviceReport> health = new TreeMap<>();
        reports.forEach(report ->
                health.put(report.getOrdinal(), report.toBuilder().clearReason().build()));
        return health;
    }
}
