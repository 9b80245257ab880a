package io.surestate.agent.device;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.AmdSmiJson;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HardwareSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds the faults and warnings of {@code amd-smi} to what either of AMD's tools has listed. Each call of it starts Python, so only
 * memory errors are asked for often. A query that fails leaves its last answer. Not thread-safe.
 */
final class AmdHealth {
    private static final int POLLS_FOR_ERRORS = 2;
    private static final int POLLS_FOR_ALL = 12;

    private final Program program;
    private long polls;

    /** These are the PCI addresses in the order of amd-smi, which may differ from that of rocm-smi. */
    private List<String> addresses = List.of();

    private Map<Integer, String> errors = Map.of();
    private Map<Integer, String> pages = Map.of();
    private Map<Integer, String> slowdowns = Map.of();

    AmdHealth(Program program) {
        this.program = program;
    }

    DeviceSource.Found addTo(DeviceSource.Found found) {
        refresh();
        List<DeviceReading> readings = new ArrayList<>();
        for (Device device : found.part().getDevicesList()) {
            int gpu = device.getPciAddress().isEmpty() ? -1 : addresses.indexOf(device.getPciAddress());
            String fault = errors.getOrDefault(gpu, pages.getOrDefault(gpu, ""));
            String warning = slowdowns.getOrDefault(gpu, "");
            found.readings().stream()
                    .filter(reading -> reading.ordinal() == device.getOrdinal())
                    .findFirst()
                    .or(() -> Optional.of(new DeviceReading(
                                    "",
                                    DeviceTelemetry.newBuilder()
                                            .setOrdinal(device.getOrdinal())
                                            .setUseUnknown(true)
                                            .build()))
                            .filter(any -> !(fault + warning).isEmpty()))
                    .ifPresent(reading -> readings.add(reading.orFault(fault).orWarning(warning)));
        }
        return new DeviceSource.Found(found.part(), readings, found.trouble(), found.stableIds());
    }

    private void refresh() {
        if (polls % POLLS_FOR_ALL == 0) {
            addresses = ask(SmiSource.Tool.AMD_SMI.listing().arguments(), AmdSmiJson::devices)
                    .map(listed -> listed.nodes().get(0).getSpec().getDevicesList().stream()
                            .map(Device::getPciAddress)
                            .toList())
                    .orElse(addresses);
        }
        if (!addresses.isEmpty() && polls % POLLS_FOR_ERRORS == 0) {
            errors = ask(List.of("metric", "--ecc", "--json"), AmdSmiJson::memoryErrors)
                    .orElse(errors);
        }
        if (!addresses.isEmpty() && polls % POLLS_FOR_ALL == 0) {
            pages = ask(List.of("bad-pages", "--json"), AmdSmiJson::badPages).orElse(pages);
            slowdowns = ask(List.of("metric", "--throttle", "--json"), AmdSmiJson::slowdowns)
                    .orElse(slowdowns);
        }
        polls++;
    }

    /** Older versions and virtual GPUs lack some of the queries. */
    private <T> Optional<T> ask(List<String> arguments, Function<HardwareSource, T> reader) {
        try {
            return program.run(arguments) instanceof Program.Output output
                    ? Optional.of(reader.apply(new HardwareSource("amd-smi", output.text(), "")))
                    : Optional.empty();
        } catch (HardwareException unreadable) {
            return Optional.empty();
        }
    }
}
