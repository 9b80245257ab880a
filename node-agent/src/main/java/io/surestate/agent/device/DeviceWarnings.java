package io.surestate.agent.device;

import io.surestate.api.Names;
import io.surestate.manifest.hardware.DeviceReading;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Words the conditions of a node whose devices work, but may be slow. It is pure. */
public final class DeviceWarnings {
    private DeviceWarnings() {}

    /** Returns the reason of each such condition of a source by its name. It is empty if the condition does not hold. */
    public static Map<String, String> of(String source, List<DeviceReading> readings) {
        return Map.of(
                "degraded/" + source,
                list(readings, DeviceReading::warning),
                Names.INACTIVE_LINKS_PREFIX + source,
                list(readings, reading -> reading.fabric().missingLinks()));
    }

    private static String list(List<DeviceReading> readings, Function<DeviceReading, String> warning) {
        return readings.stream()
                .filter(reading ->
                        reading.fault().isEmpty() && !warning.apply(reading).isEmpty())
                .map(reading -> "device " + reading.ordinal() + ": " + warning.apply(reading))
                .collect(Collectors.joining("; "));
    }
}
