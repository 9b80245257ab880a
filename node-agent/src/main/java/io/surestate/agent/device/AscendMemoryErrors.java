package io.surestate.agent.device;

import io.surestate.manifest.hardware.DeviceReading;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Adds the uncorrectable memory errors of {@code npu-smi info -t ecc} to readings. Each poll asks about one chip. Not thread-safe. */
final class AscendMemoryErrors {
    private static final Pattern UNCORRECTED =
            Pattern.compile("(?m)^\\s*(?:HBM|DDR) Double Bit Error Count\\s*:\\s*(\\d{1,10})\\s*$");

    private final NpuSmi tool;
    private final Map<DeviceReading.Chip, Long> errors = new HashMap<>();
    private int turn;

    AscendMemoryErrors(NpuSmi tool) {
        this.tool = tool;
    }

    List<DeviceReading> addTo(List<DeviceReading> readings) {
        List<DeviceReading.Chip> chips =
                readings.stream().flatMap(reading -> reading.chip().stream()).toList();
        errors.keySet().retainAll(chips);
        if (!chips.isEmpty()) {
            ask(chips.get(turn % chips.size()));
            turn = (turn + 1) % chips.size();
        }
        return readings.stream()
                .map(reading -> reading.orFault(reading.chip()
                        .map(errors::get)
                        .filter(count -> count > 0)
                        .map(count -> "uncorrectable memory errors: " + count)
                        .orElse("")))
                .toList();
    }

    private void ask(DeviceReading.Chip chip) {
        String text = SmiSource.printed(tool.query("ecc", chip)).text();
        UNCORRECTED
                .matcher(text)
                .results()
                .map(count -> Long.valueOf(count.group(1)))
                .reduce(Long::sum)
                .ifPresent(count -> errors.put(chip, count));
    }
}
