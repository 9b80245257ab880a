package io.surestate.manifest.hardware;

import io.surestate.api.v1.DeviceTelemetry;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Extracts the health and telemetry of a GPU or MIG instance from {@code nvidia-smi -q -x}. Stateless. */
final class NvidiaHealth {
    private static final long BITS_PER_KB = 8_000;
    private static final long BYTES_PER_MIB = 1 << 20;
    private static final Pattern UNAVAILABLE = Pattern.compile(
            "(?i)\\[.*\\]|Not Supported|Insufficient Permissions?|Unknown Error|ERR!|GPU is lost|GPU requires reset");

    private NvidiaHealth() {}

    static DeviceReading of(XmlElement gpu, int ordinal) {
        return new DeviceReading(fault(gpu).orElse(""), telemetry(gpu, ordinal));
    }

    /** Reads the few values reported for a MIG instance, which inherits its GPU's fault. */
    static DeviceReading ofInstance(XmlElement instance, int ordinal) {
        return new DeviceReading(
                uncorrected(instance, "volatile_count").orElse(""),
                DeviceTelemetry.newBuilder()
                        .setOrdinal(ordinal)
                        .setMemoryUsedBytes(memoryUsed(instance))
                        .build());
    }

    /** The text of a field; empty if the tool prints an error in its place. */
    static String value(XmlElement of, String... path) {
        String text = of.textAt(path);
        return UNAVAILABLE.matcher(text).matches() ? "" : text;
    }

    /** Returns why the GPU is unreachable; the driver prints the reason instead of field values. */
    static Optional<String> lost(XmlElement element) {
        if (element.text().contains("GPU is lost")) {
            return Optional.of("fell off the bus");
        }
        if (element.text().contains("GPU requires reset")) {
            return Optional.of("requires a reset");
        }
        for (XmlElement child : element.children()) {
            // Users choose the names of their processes.
            Optional<String> reason = child.name().endsWith("processes") ? Optional.empty() : lost(child);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> fault(XmlElement gpu) {
        return NvidiaStates.recovery(gpu).or(() -> uncorrected(gpu, "volatile")).or(() -> NvidiaStates.fault(gpu));
    }

    /** Since the driver was loaded or the GPU reset. */
    private static Optional<String> uncorrected(XmlElement of, String period) {
        long errors = errors(of, period, "_uncorrectable", "double_bit");
        return errors > 0 ? Optional.of("uncorrectable memory errors: " + errors) : Optional.empty();
    }

    /** GPUs before Turing have their counts in a group with a total. */
    private static long errors(XmlElement of, String period, String kind, String group) {
        return of.first("ecc_errors").stream()
                .flatMap(errors -> errors.all(period))
                .flatMap(counts -> counts.children().stream())
                .filter(count -> count.name().contains(kind) || count.name().equals(group))
                .mapToLong(count -> TelemetryValues.amount(
                        count.first("total").orElse(count).text()))
                .sum();
    }

    private static long memoryUsed(XmlElement of) {
        return TelemetryValues.amount(of.textAt("fb_memory_usage", "used")) * BYTES_PER_MIB;
    }

    private static DeviceTelemetry telemetry(XmlElement gpu, int ordinal) {
        DeviceTelemetry.Builder telemetry = DeviceTelemetry.newBuilder();
        // The time in which memory was read or written, not how full it is (NVML, nvml.h).
        TelemetryValues.optionalPercentInMilli(gpu.textAt("utilization", "memory_util"))
                .ifPresent(telemetry::setMemoryBandwidthMilli);
        return telemetry
                .setOrdinal(ordinal)
                .setUseMilli(TelemetryValues.percentInMilli(gpu.textAt("utilization", "gpu_util")))
                .setUseUnknown(TelemetryValues.optionalPercentInMilli(gpu.textAt("utilization", "gpu_util"))
                        .isEmpty())
                .setMemoryUsedBytes(memoryUsed(gpu))
                .setTemperatureCelsius(TelemetryValues.whole(gpu.textAt("temperature", "gpu_temp")))
                .setPowerWatts(power(gpu, "instant_power_draw", "average_power_draw", "power_draw"))
                .setPowerLimitWatts(power(gpu, "current_power_limit", "power_limit"))
                .setClockMhz(TelemetryValues.whole(gpu.textAt("clocks", "sm_clock")))
                .setEccCorrected(errors(gpu, "volatile", "_correctable", "single_bit"))
                .setEccUncorrected(errors(gpu, "volatile", "_uncorrectable", "double_bit"))
                .setLinkBitsPerSecond((TelemetryValues.amount(gpu.textAt("pci", "tx_util"))
                                + TelemetryValues.amount(gpu.textAt("pci", "rx_util")))
                        * BITS_PER_KB)
                .build();
    }

    /** Drivers before 535 have one section of another name. */
    private static int power(XmlElement gpu, String... names) {
        return List.of("gpu_power_readings", "power_readings").stream()
                .flatMap(section -> Stream.of(names).map(name -> gpu.textAt(section, name)))
                .filter(text -> TelemetryValues.of(text) > 0)
                .findFirst()
                .map(TelemetryValues::whole)
                .orElse(0);
    }
}
