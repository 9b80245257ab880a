package io.surestate.agent.metrics;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.surestate.api.Quotas;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** A Prometheus gauge for each device. NaN = not measured: the device has no such series. */
enum DeviceGauge {
    USE("use_ratio", "Time in which the device worked", reading -> reading.getUseMilli() / 1e3),
    MEMORY("memory_used_bytes", "Device memory in use", reading -> (double) reading.getMemoryUsedBytes()),
    MEMORY_BANDWIDTH(
            "memory_bandwidth_ratio",
            "Time in which device memory was read or written",
            reading -> reading.hasMemoryBandwidthMilli() ? reading.getMemoryBandwidthMilli() / 1e3 : Double.NaN),
    TEMPERATURE("temperature_celsius", "Temperature", reading -> known(reading.getTemperatureCelsius())),
    POWER("power_watts", "Power draw", reading -> known(reading.getPowerWatts())),
    POWER_LIMIT("power_limit_watts", "Power limit", reading -> known(reading.getPowerLimitWatts())),
    CLOCK("clock_hertz", "Clock of its cores", reading -> known(reading.getClockMhz()) * 1e6),
    ECC("ecc_uncorrected", "Uncorrectable memory errors since the driver was loaded; 0 also if not measured", reading ->
            (double) reading.getEccUncorrected());

    private final String metric;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // A pure function.
    private final ToDoubleFunction<DeviceTelemetry> value;

    DeviceGauge(String name, String description, ToDoubleFunction<DeviceTelemetry> value) {
        this.metric = "surestate_device_" + name;
        this.description = description;
        this.value = value;
    }

    private static double known(int reading) {
        return reading == 0 ? Double.NaN : reading;
    }

    /** Of the devices that have a reading. */
    GaugeSnapshot snapshot(List<Device> devices, List<DeviceTelemetry> readings) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(metric).help(description);
        for (Device device : devices) {
            Labels labels = Labels.of(
                    "device",
                    Integer.toString(device.getOrdinal()),
                    "kind",
                    Quotas.name(device.getKind()),
                    "model",
                    device.getModel(),
                    "uuid",
                    device.getHardwareId());
            readings.stream()
                    .filter(reading -> reading.getOrdinal() == device.getOrdinal())
                    .limit(1)
                    .mapToDouble(value)
                    .filter(Double::isFinite)
                    .forEach(measured -> gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                            .labels(labels)
                            .value(measured)
                            .build()));
        }
        return gauge.build();
    }
}
