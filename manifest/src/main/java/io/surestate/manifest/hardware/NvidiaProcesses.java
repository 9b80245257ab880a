package io.surestate.manifest.hardware;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the processes of {@code nvidia-smi -q -x} field by field, since users choose their names, which need not be valid XML. It is
 * immutable.
 */
final class NvidiaProcesses {
    private static final long BYTES_PER_MIB = 1 << 20;
    private static final Pattern FIELD = Pattern.compile(
            "<gpu id=[\"']([^\"']{1,32})[\"']>|<(gpu_instance_id|pid|used_memory)>([^<]{0,64})<|</process_info>");

    /** The instance is the id of a MIG GPU instance, or anything else on a GPU without MIG. */
    private record Listed(long pid, String instance, String memory) {}

    private final Map<String, List<Listed>> byAddress = new HashMap<>();

    NvidiaProcesses(String xml) {
        String address = "";
        Map<String, String> fields = new HashMap<>();
        for (Matcher field = FIELD.matcher(xml); field.find(); ) {
            if (field.group(1) != null) {
                address = Amounts.pciAddress(field.group(1));
            } else if (field.group(2) != null) {
                fields.put(field.group(2), field.group(3).strip());
            } else if (fields.getOrDefault("pid", "").matches("\\d{1,10}")) {
                byAddress
                        .computeIfAbsent(address, first -> new ArrayList<>())
                        .add(new Listed(
                                Long.parseLong(fields.getOrDefault("pid", "")),
                                fields.getOrDefault("gpu_instance_id", ""),
                                fields.getOrDefault("used_memory", "")));
                fields.clear();
            }
        }
    }

    /** Adds the memory of a GPU or of one of its MIG instances to its reading, unless the tool prints no amount for it. */
    DeviceReading addTo(DeviceReading reading, XmlElement gpu, XmlElement device) {
        return device.textAt("fb_memory_usage", "used").matches("\\d{1,12} ?MiB")
                ? reading.with(memory(gpu, device))
                : reading;
    }

    private DeviceMemory memory(XmlElement gpu, XmlElement device) {
        long used = TelemetryValues.amount(device.textAt("fb_memory_usage", "used")) * BYTES_PER_MIB;
        String instance = device.textAt("gpu_instance_id");
        return new DeviceMemory(
                used,
                byAddress.getOrDefault(NvidiaLog.address(gpu), List.of()).stream()
                        .filter(process -> instance.isEmpty() || instance.equals(process.instance()))
                        .map(process -> new DeviceMemory.User(
                                process.pid(),
                                process.memory().matches("\\d.*")
                                        ? TelemetryValues.amount(process.memory()) * BYTES_PER_MIB
                                        : used))
                        .toList(),
                gpu.textAt("display_active").equals("Enabled")
                        || gpu.textAt("driver_model", "current_dm").equals("WDDM"));
    }
}
