package io.surestate.cli.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.ShareEnforcement;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes which devices of a node have their shares enforced. Stateless. */
final class DeviceShares {
    private DeviceShares() {}

    /** Empty for a node without devices. */
    static String describe(Session session, Node node) {
        if (node.getSpec().getDevicesCount() == 0) {
            return "";
        }
        Optional<NodeTelemetry> recent = TelemetryView.of(session, node.getName()).stream()
                .filter(telemetry -> telemetry.getAgeMillis() < NodeLimits.TELEMETRY_WINDOW_MILLIS)
                .findFirst();
        if (recent.isEmpty()) {
            return "not known to be enforced: no recent report from the agent";
        }
        List<Integer> enforced = recent.get().getLast().getDevicesList().stream()
                .filter(device -> device.getShareEnforcement() == ShareEnforcement.SHARE_ENFORCEMENT_CUDA_MPS)
                .map(DeviceTelemetry::getOrdinal)
                .toList();
        List<Integer> others = node.getSpec().getDevicesList().stream()
                .map(Device::getOrdinal)
                .filter(ordinal -> !enforced.contains(ordinal))
                .toList();
        List<String> parts = new ArrayList<>();
        if (!enforced.isEmpty()) {
            parts.add("enforced by CUDA MPS for new tasks, per process (" + NodeText.ranges(enforced) + ")");
        }
        if (!others.isEmpty()) {
            parts.add("not enforced (" + NodeText.ranges(others) + ")");
        }
        return String.join("; ", parts);
    }
}
