package io.surestate.server.subsystem.node;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.GetNodeTotalsResponse;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.Telemetry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.LongSummaryStatistics;
import java.util.function.Function;

/** Sums up the resources and the readings of the nodes that are ready. It is pure. */
final class NodeTotals {
    private NodeTotals() {}

    static GetNodeTotalsResponse of(
            Iterable<NodeEntry> nodes, Function<NodeEntry, NodeUsage> usage, Function<String, Telemetry> readings) {
        GetNodeTotalsResponse.Builder totals = GetNodeTotalsResponse.newBuilder();
        NodeUsage.Builder sum = totals.getUsageBuilder();
        LongSummaryStatistics use = new LongSummaryStatistics();
        long watts = 0;
        for (NodeEntry node : nodes) {
            if (!node.ready()) {
                continue;
            }
            add(sum, usage.apply(node));
            for (DeviceTelemetry device : readings.apply(node.node().getName()).getDevicesList()) {
                watts += device.getPowerWatts();
                if (!device.getUseUnknown()) {
                    use.accept(device.getUseMilli());
                }
            }
        }
        if (use.getCount() > 0) {
            totals.setDeviceUseMilli((int) Math.round(use.getAverage()));
        }
        return totals.setDevicePowerWatts(watts).build();
    }

    private static void add(NodeUsage.Builder sum, NodeUsage node) {
        sum.setCpuMillicoresTotal(sum.getCpuMillicoresTotal() + node.getCpuMillicoresTotal())
                .setCpuMillicoresFree(sum.getCpuMillicoresFree() + node.getCpuMillicoresFree())
                .setMemoryBytesTotal(sum.getMemoryBytesTotal() + node.getMemoryBytesTotal())
                .setMemoryBytesFree(sum.getMemoryBytesFree() + node.getMemoryBytesFree())
                .setDevicesTotal(sum.getDevicesTotal() + node.getDevicesTotal())
                .setDevicesFree(sum.getDevicesFree() + node.getDevicesFree())
                .setDevicesAllocated(sum.getDevicesAllocated() + node.getDevicesAllocated())
                .setDevicesQuarantined(sum.getDevicesQuarantined() + node.getDevicesQuarantined())
                .setAllocations(sum.getAllocations() + node.getAllocations());
    }
}
