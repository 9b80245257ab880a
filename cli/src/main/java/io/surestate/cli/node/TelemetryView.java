package io.surestate.cli.node;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.ListTelemetryRequest;
import io.surestate.api.v1.ListTelemetryResponse;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.Telemetry;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** Fetches and formats node and device telemetry. Stateless. */
final class TelemetryView {
    private static final double MILLI_PER_PERCENT = 10;
    private static final double BYTES_PER_GB = 1e9;
    private static final long MILLIS_PER_SECOND = 1_000;

    private TelemetryView() {}

    /**
     * Ordered by name.
     *
     * @param name of one node; empty = all
     */
    static List<NodeTelemetry> of(Session session, String name) {
        List<NodeTelemetry> nodes = new ArrayList<>();
        for (ListTelemetryResponse reply : session.pages(
                NodesGrpc.getListTelemetryMethod(),
                page -> ListTelemetryRequest.newBuilder()
                        .setName(name)
                        .setPage(page)
                        .build(),
                ListTelemetryResponse::getPage)) {
            nodes.addAll(reply.getNodesList());
        }
        return nodes;
    }

    /** Formats one row per node, as mean/maximum over the last minute. */
    static Table nodes(List<NodeTelemetry> nodes) {
        boolean bandwidth = nodes.stream()
                .map(NodeTelemetry::getMax)
                .anyMatch(max -> max.hasMemoryBandwidthBytesPerSecond()
                        || deviceBandwidth(max).isPresent());
        List<String> heading = new ArrayList<>(List.of(
                "NAME",
                "LOAD",
                "MEMORY",
                "NETWORK",
                "DEVICES",
                "DEVICE USE",
                "TEMPERATURE",
                "POWER",
                "PRESSURE",
                "AGE"));
        if (bandwidth) {
            heading.addAll(List.of("MEMORY BW", "DEVICE MEMORY BW"));
        }
        Table table = new Table(heading.toArray(String[]::new));
        for (NodeTelemetry node : nodes) {
            Telemetry mean = node.getMean();
            Telemetry max = node.getMax();
            List<Object> cells = new ArrayList<>(List.of(
                    node.getNode(),
                    percents(mean.getLoadMilli(), max.getLoadMilli()),
                    Sizes.about(node.getLast().getMemoryUsedBytes()),
                    percents(mean.getNetworkMilli(), max.getNetworkMilli()),
                    mean.getDevicesCount(),
                    mean.getDevicesCount() == 0 ? "" : percents(use(mean), use(max)),
                    celsius(mean.getTemperatureCelsius(), max.getTemperatureCelsius()),
                    max.getPowerMilli() == 0 ? "" : percents(mean.getPowerMilli(), max.getPowerMilli()),
                    node.getStrain(),
                    node.getAgeMillis() / MILLIS_PER_SECOND + "s"));
            if (bandwidth) {
                cells.addAll(bandwidthCells(mean, max));
            }
            table.row(cells.toArray());
        }
        return table;
    }

    private static List<String> bandwidthCells(Telemetry mean, Telemetry max) {
        String processors = String.format(
                Locale.ROOT,
                "%.1f/%.1f GB/s",
                mean.getMemoryBandwidthBytesPerSecond() / BYTES_PER_GB,
                max.getMemoryBandwidthBytesPerSecond() / BYTES_PER_GB);
        OptionalDouble peak = deviceBandwidth(max);
        return List.of(
                max.hasMemoryBandwidthBytesPerSecond() ? processors : "",
                peak.isPresent() ? percents((int) deviceBandwidth(mean).orElse(0), (int) peak.getAsDouble()) : "");
    }

    private static OptionalDouble deviceBandwidth(Telemetry of) {
        return of.getDevicesList().stream()
                .filter(DeviceTelemetry::hasMemoryBandwidthMilli)
                .mapToInt(DeviceTelemetry::getMemoryBandwidthMilli)
                .average();
    }

    private static int use(Telemetry of) {
        return (int) of.getDevicesList().stream()
                .mapToInt(DeviceTelemetry::getUseMilli)
                .average()
                .orElse(0);
    }

    /** Formats one row per device, with link figures if reported. */
    static Table devices(NodeTelemetry node) {
        boolean linked = Stream.of(node.getLast(), node.getMax())
                .flatMap(telemetry -> telemetry.getDevicesList().stream())
                .anyMatch(device -> device.getDeviceLinkBitsPerSecond() > 0 || device.getDeviceLinkErrors() > 0);
        List<String> heading = new ArrayList<>(List.of(
                "DEVICE",
                "USE",
                "MEMORY",
                "TEMPERATURE",
                "POWER",
                "CLOCK",
                "LINK",
                "ECC CORRECTED",
                "ECC UNCORRECTED"));
        if (linked) {
            heading.addAll(List.of("DEVICE LINKS", "LINK ERRORS"));
        }
        boolean bandwidth = deviceBandwidth(node.getMax()).isPresent();
        if (bandwidth) {
            heading.add("MEMORY BW");
        }
        Table table = new Table(heading.toArray(String[]::new));
        for (int i = 0; i < node.getLast().getDevicesCount(); i++) {
            DeviceTelemetry last = node.getLast().getDevices(i);
            DeviceTelemetry mean = node.getMean().getDevices(i);
            DeviceTelemetry max = node.getMax().getDevices(i);
            List<Object> cells = new ArrayList<>(List.of(
                    last.getOrdinal(),
                    percents(mean.getUseMilli(), max.getUseMilli()),
                    Sizes.about(last.getMemoryUsedBytes()),
                    celsius(mean.getTemperatureCelsius(), max.getTemperatureCelsius()),
                    watts(last),
                    last.getClockMhz() == 0 ? "" : last.getClockMhz() + " MHz",
                    NodeText.rate(mean.getLinkBitsPerSecond()),
                    last.getEccCorrected(),
                    last.getEccUncorrected()));
            if (linked) {
                cells.addAll(List.of(NodeText.rate(mean.getDeviceLinkBitsPerSecond()), last.getDeviceLinkErrors()));
            }
            if (bandwidth) {
                cells.add(
                        max.hasMemoryBandwidthMilli()
                                ? percents(mean.getMemoryBandwidthMilli(), max.getMemoryBandwidthMilli())
                                : "");
            }
            table.row(cells.toArray());
        }
        return table;
    }

    /** Summarizes a device: {@code 87%, 64 C, 551 of 700 W}. */
    static String summary(DeviceTelemetry device) {
        List<String> summary = new ArrayList<>();
        summary.add("use " + (device.getUseUnknown() ? "unknown" : percent(device.getUseMilli())));
        summary.add(Sizes.about(device.getMemoryUsedBytes()) + " in use");
        if (device.getTemperatureCelsius() > 0) {
            summary.add(device.getTemperatureCelsius() + " C");
        }
        if (device.getPowerWatts() > 0) {
            summary.add(watts(device));
        }
        if (device.getEccUncorrected() > 0) {
            summary.add(device.getEccUncorrected() + " uncorrectable errors");
        }
        if (device.getDeviceLinkBitsPerSecond() > 0) {
            summary.add("device links " + NodeText.rate(device.getDeviceLinkBitsPerSecond()));
        }
        if (device.getDeviceLinkErrors() > 0) {
            summary.add("link errors " + device.getDeviceLinkErrors());
        }
        return String.join(", ", summary);
    }

    private static String watts(DeviceTelemetry device) {
        return device.getPowerWatts() == 0
                ? ""
                : device.getPowerWatts()
                        + (device.getPowerLimitWatts() == 0 ? "" : " of " + device.getPowerLimitWatts()) + " W";
    }

    private static String celsius(int mean, int max) {
        return max == 0 ? "" : mean + "/" + max + " C";
    }

    private static String percents(int mean, int max) {
        return percent(mean) + "/" + percent(max);
    }

    private static String percent(int milli) {
        return String.format(Locale.ROOT, "%.0f%%", milli / MILLI_PER_PERCENT);
    }
}
