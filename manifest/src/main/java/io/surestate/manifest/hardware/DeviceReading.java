package io.surestate.manifest.hardware;

import io.surestate.api.v1.DeviceTelemetry;
import java.util.Optional;

/**
 * The health and telemetry that a vendor tool reports for one device. Immutable.
 *
 * @param fault the fault that makes it unallocatable; empty = healthy
 * @param telemetry with the device's ordinal
 * @param fabric its registration with an NVLink fabric
 * @param chip where {@code npu-smi} finds it; empty for other tools
 * @param warning why it may be slow although it works; empty = it is not
 * @param memory who uses its memory; empty for other tools than {@code nvidia-smi}
 */
public record DeviceReading(
        String fault,
        DeviceTelemetry telemetry,
        GpuFabric fabric,
        Optional<Chip> chip,
        String warning,
        Optional<DeviceMemory> memory) {
    /**
     * An Ascend NPU in the options {@code -i} and {@code -c} of {@code npu-smi}.
     *
     * @param chip is empty if the tool has no {@code -c}
     * @param deviceId the N of {@code /dev/davinciN}
     */
    public record Chip(String card, String chip, int deviceId) {}

    public DeviceReading(String fault, DeviceTelemetry telemetry, Optional<Chip> chip, String warning) {
        this(fault, telemetry, GpuFabric.NONE, chip, warning, Optional.empty());
    }

    public DeviceReading(String fault, DeviceTelemetry telemetry) {
        this(fault, telemetry, Optional.empty(), "");
    }

    /** Returns the reading with this fault, unless it has one already. */
    public DeviceReading orFault(String other) {
        return new DeviceReading(fault.isEmpty() ? other : fault, telemetry, fabric, chip, warning, memory);
    }

    /** Returns the reading with this warning, unless it has one already. */
    public DeviceReading orWarning(String other) {
        return new DeviceReading(fault, telemetry, fabric, chip, warning.isEmpty() ? other : warning, memory);
    }

    public DeviceReading with(GpuFabric other) {
        return new DeviceReading(fault, telemetry, other, chip, warning, memory);
    }

    public DeviceReading with(DeviceMemory other) {
        return new DeviceReading(fault, telemetry, fabric, chip, warning, Optional.of(other));
    }

    /** Returns the reading under another number of its device. */
    public DeviceReading numbered(int ordinal) {
        return new DeviceReading(
                fault, telemetry.toBuilder().setOrdinal(ordinal).build(), fabric, chip, warning, memory);
    }

    /** As the device is numbered in what was read. */
    public int ordinal() {
        return telemetry.getOrdinal();
    }
}
