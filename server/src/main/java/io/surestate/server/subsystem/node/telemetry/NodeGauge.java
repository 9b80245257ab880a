package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Telemetry;

/** A per-node Prometheus gauge, labelled only by node name. */
enum NodeGauge {
    LOAD("load_ratio", "Runnable threads per core") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getLoadMilli() / MILLI;
        }
    },
    MEMORY("memory_used_bytes", "Memory in use") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getMemoryUsedBytes();
        }
    },
    NETWORK("network_ratio", "Use of the busiest NIC") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getNetworkMilli() / MILLI;
        }
    },
    TEMPERATURE("temperature_celsius", "Temperature of the hottest device or processor") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getTemperatureCelsius();
        }
    },
    POWER("power_ratio", "Power of all devices as a part of their limit") {
        @Override
        double of(Telemetry last, int strain) {
            boolean measured = last.getPowerMilli() > 0
                    || last.getDevicesList().stream().anyMatch(device -> device.getPowerLimitWatts() > 0);
            return measured ? last.getPowerMilli() / MILLI : Double.NaN;
        }
    },
    DEVICE_USE("device_use_ratio", "Use of the devices, on average") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getDevicesList().stream()
                            .mapToInt(DeviceTelemetry::getUseMilli)
                            .average()
                            .orElse(0)
                    / MILLI;
        }
    },
    DEVICE_MEMORY("device_memory_used_bytes", "Memory in use on all devices") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getDevicesList().stream()
                    .mapToLong(DeviceTelemetry::getMemoryUsedBytes)
                    .sum();
        }
    },
    ECC("device_ecc_uncorrected", "Uncorrectable memory errors of all devices since their drivers were loaded") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getDevicesList().stream()
                    .mapToLong(DeviceTelemetry::getEccUncorrected)
                    .sum();
        }
    },
    DEVICE_LINKS("device_link_bytes_per_second", "Traffic over the links between devices, sent and received") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getDevicesList().stream()
                            .mapToLong(DeviceTelemetry::getDeviceLinkBitsPerSecond)
                            .sum()
                    / BITS_PER_BYTE;
        }
    },
    DEVICE_LINK_ERRORS("device_link_errors", "Errors on the links between devices since their drivers were loaded") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getDevicesList().stream()
                    .mapToLong(DeviceTelemetry::getDeviceLinkErrors)
                    .sum();
        }
    },
    MEMORY_BANDWIDTH("memory_bandwidth_bytes_per_second", "Traffic between the processors and main memory") {
        @Override
        double of(Telemetry last, int strain) {
            return last.hasMemoryBandwidthBytesPerSecond()
                    ? (double) last.getMemoryBandwidthBytesPerSecond()
                    : Double.NaN;
        }
    },
    DEVICE_MEMORY_BANDWIDTH(
            "device_memory_bandwidth_ratio",
            "Time in which device memory was read or written, mean of the devices that report it") {
        @Override
        double of(Telemetry last, int strain) {
            return last.getDevicesList().stream()
                            .filter(DeviceTelemetry::hasMemoryBandwidthMilli)
                            .mapToInt(DeviceTelemetry::getMemoryBandwidthMilli)
                            .average()
                            .orElse(Double.NaN)
                    / MILLI;
        }
    },
    STRAIN("strain", "Number of active pressure signals (heat, overload)") {
        @Override
        double of(Telemetry last, int strain) {
            return strain;
        }
    };

    private static final double MILLI = 1_000;
    private static final double BITS_PER_BYTE = 8;

    private final String metric;
    private final String description;

    NodeGauge(String name, String description) {
        this.metric = "surestate_node_" + name;
        this.description = description;
    }

    /** NaN = not measured: the node has no such series. */
    abstract double of(Telemetry last, int strain);

    /** The hottest part of a node is unknown while its devices are. */
    boolean needsDeviceReadings() {
        return this == TEMPERATURE || metric.startsWith("surestate_node_device_");
    }

    void describe(StringBuilder text) {
        text.append("# HELP ").append(metric).append(' ').append(description).append("\n# TYPE ");
        text.append(metric).append(" gauge\n");
    }

    void write(StringBuilder text, String node, Telemetry last, int strain) {
        double value = of(last, strain);
        if (Double.isNaN(value)) {
            return;
        }
        text.append(metric).append("{node=\"").append(node).append("\"} ");
        text.append(value).append('\n');
    }
}
