package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.Telemetry;

/** Shortens a node's telemetry to what a picture of all devices needs. It is pure. */
public final class BriefTelemetry {
    private BriefTelemetry() {}

    public static NodeTelemetry of(NodeTelemetry node) {
        Telemetry.Builder last =
                Telemetry.newBuilder().setTemperatureCelsius(node.getLast().getTemperatureCelsius());
        for (DeviceTelemetry device : node.getLast().getDevicesList()) {
            last.addDevicesBuilder()
                    .setOrdinal(device.getOrdinal())
                    .setUseMilli(device.getUseMilli())
                    .setUseUnknown(device.getUseUnknown())
                    .setTemperatureCelsius(device.getTemperatureCelsius());
        }
        return NodeTelemetry.newBuilder().setNode(node.getNode()).setLast(last).build();
    }
}
