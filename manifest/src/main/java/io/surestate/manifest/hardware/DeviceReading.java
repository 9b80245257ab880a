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
 */
public record DeviceReading(
        String fault, DeviceTelemetry telemetry, Fabric fabric, Optional<Chip> chip, String warning) {
    /**
     * An Ascend NPU in the options {@code -i} and {@code -c} of {@code npu-smi}.
     *
     * @param chip is empty if the tool has no {@code -c}
     * @param deviceId the N of {@code /dev/davinciN}
     */
    public record Chip(String card, String chip, int deviceId) {}

    /**
     * What {@code nvidia-smi} prints of a GPU's registration.
     *
     * @param state such as {@code In Progress}; empty = the GPU has no fabric, or predates Hopper
     * @param status the result of a completed registration
     */
    public record Fabric(String state, String status) {
        public static final Fabric NONE = new Fabric("", "");

        /** Whether CUDA can start. Otherwise it fails with error 802, or runs without NVLink. */
        public boolean isReady() {
            return state.isEmpty() || (state.equals("Completed") && (status.isEmpty() || status.equals("Success")));
        }
    }

    public DeviceReading(String fault, DeviceTelemetry telemetry, Fabric fabric) {
        this(fault, telemetry, fabric, Optional.empty(), "");
    }

    public DeviceReading(String fault, DeviceTelemetry telemetry) {
        this(fault, telemetry, Fabric.NONE);
    }

    /** Returns the reading with this fault, unless it has one already. */
    public DeviceReading orFault(String other) {
        return new DeviceReading(fault.isEmpty() ? other : fault, telemetry, fabric, chip, warning);
    }

    /** Returns the reading with this warning, unless it has one already. */
    public DeviceReading orWarning(String other) {
        return new DeviceReading(fault, telemetry, fabric, chip, warning.isEmpty() ? other : warning);
    }

    /** As the device is numbered in what was read. */
    public int ordinal() {
        return telemetry.getOrdinal();
    }
}
