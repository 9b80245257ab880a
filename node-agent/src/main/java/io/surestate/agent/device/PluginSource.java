package io.surestate.agent.device;

import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceAilment;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceListing;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.NodeRules;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** An executable of the operator's that prints a {@link DeviceListing} as JSON. Not thread-safe. */
public final class PluginSource implements DeviceSource {
    private final String name;
    private final Path path;
    private final Program program;

    /** A listing cannot tell a use of 0 from none, so only a plug-in that has shown some use is taken to measure it. */
    private boolean measuresUse;

    /** @param name of the source, as conditions show it */
    public PluginSource(String name, Path path, Program.Bounds bounds) {
        this.name = name;
        this.path = path;
        this.program = new Program(path.toString(), bounds);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Finding refresh() {
        Program.Result result = program.run(List.of());
        if (result instanceof Program.Output output) {
            try {
                DeviceListing.Builder listing = DeviceListing.newBuilder();
                new ManifestReader().read(path.toString(), output.text(), listing);
                return found(listing.build());
            } catch (ManifestException broken) {
                return new Failed(String.valueOf(broken.getMessage()));
            }
        }
        // It is in the configuration: somebody expects it to be there.
        return new Failed(
                result instanceof Program.Failed failed
                        ? failed.reason()
                        : path + ": no executable file (expected: the plug-in of the configuration)");
    }

    private Finding found(DeviceListing listing) {
        NodeSpec part = NodeSpec.newBuilder()
                .addAllDevices(listing.getDevicesList().stream()
                        .map(PluginRules::withValidFiles)
                        .toList())
                .addAllLinks(listing.getLinksList())
                .addAllNics(listing.getNicsList())
                .addAllDomains(listing.getDomainsList())
                .addAllLabels(listing.getLabelsList())
                .addAllCountables(listing.getCountablesList())
                .build();
        Optional<String> problem = NodeRules.problem(part)
                .or(() -> first(listing, PluginRules::envProblem))
                .or(() -> part.getDevicesList().stream()
                        .filter(device -> device.getHardwareId().isBlank())
                        .map(device -> "devices[" + device.getOrdinal()
                                + "].hardwareId: \"\" (expected: what tells this " + "device from all others)")
                        .findFirst());
        String trouble = first(listing, PluginRules::fileProblem)
                .map(message -> path + ": " + message)
                .orElseGet(() -> strayFault(listing));
        return problem.<Finding>map(message -> new Failed(path + ": " + message))
                .orElseGet(() -> new Found(part, readings(part, listing), trouble));
    }

    private static Optional<String> first(DeviceListing listing, Function<Device, Optional<String>> problem) {
        return listing.getDevicesList().stream()
                .map(problem)
                .flatMap(Optional::stream)
                .findFirst();
    }

    private String strayFault(DeviceListing listing) {
        Set<Integer> listed =
                listing.getDevicesList().stream().map(Device::getOrdinal).collect(Collectors.toSet());
        return listing.getAilmentsList().stream()
                .map(DeviceAilment::getOrdinal)
                .filter(ordinal -> !listed.contains(ordinal))
                .findFirst()
                .map(ordinal ->
                        path + ": " + Names.message("faults.ordinal", ordinal.toString(), "that of a listed device"))
                .orElse("");
    }

    private List<DeviceReading> readings(NodeSpec part, DeviceListing listing) {
        measuresUse |= listing.getTelemetryList().stream().anyMatch(device -> device.getUseMilli() > 0);
        Map<Integer, DeviceReading> readings = new TreeMap<>();
        for (Device device : part.getDevicesList()) {
            boolean unhealthy = device.getHealth() == DeviceHealth.DEVICE_HEALTH_UNHEALTHY;
            readings.put(
                    device.getOrdinal(),
                    new DeviceReading(
                            unhealthy ? "reported unhealthy by the plug-in" : "",
                            DeviceTelemetry.newBuilder()
                                    .setOrdinal(device.getOrdinal())
                                    .setUseUnknown(true)
                                    .build()));
        }
        for (DeviceTelemetry telemetry : listing.getTelemetryList()) {
            readings.computeIfPresent(
                    telemetry.getOrdinal(),
                    (ordinal, reading) -> new DeviceReading(
                            reading.fault(),
                            telemetry.toBuilder()
                                    .clearShareEnforcement()
                                    .setUseUnknown(telemetry.getUseUnknown() || !measuresUse)
                                    .build()));
        }
        for (DeviceAilment fault : listing.getAilmentsList()) {
            String reason = fault.getReason()
                    .substring(0, Math.min(fault.getReason().length(), ApiLimits.REASON_CHARS_MAX / 2));
            readings.computeIfPresent(
                    fault.getOrdinal(), (ordinal, reading) -> new DeviceReading(reason, reading.telemetry()));
        }
        return List.copyOf(readings.values());
    }
}
