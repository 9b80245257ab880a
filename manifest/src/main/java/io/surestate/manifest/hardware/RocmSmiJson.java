package io.surestate.manifest.hardware;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceTelemetry;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses {@code rocm-smi --json}: one object a card, whose keys are the lines that the tool prints. Their case and
 * wording differ between versions: keys are compared in lower case, and the first that is there counts.
 */
public final class RocmSmiJson implements HardwareReader {
    /** The arguments to pass to {@code rocm-smi}. */
    public static final List<String> ARGUMENTS = List.of(
            "--showproductname",
            "--showuniqueid",
            "--showbus",
            "--showmeminfo",
            "vram",
            "--showuse",
            "--showmemuse",
            "--showtemp",
            "--showpower",
            "--showmaxpower",
            "--showclocks",
            "--json");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern CARD = Pattern.compile("card([0-9]{1,4})");
    private static final List<String> NO_ID = List.of("", "N/A", "0x0");

    @Override
    public Hardware read(HardwareSource source) {
        NodeBuilder builder = new NodeBuilder(source);
        cards(source).values().forEach(card -> card(source, builder, card));
        AmdPartitions.distinguish(builder.spec().getDevicesBuilderList());
        return builder.build();
    }

    private static Map<Integer, Map<String, String>> cards(HardwareSource source) {
        Map<Integer, Map<String, String>> cards = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : tree(source).properties()) {
            Matcher card = CARD.matcher(entry.getKey());
            if (card.matches()) {
                Map<String, String> lines = new TreeMap<>();
                entry.getValue()
                        .properties()
                        .forEach(line -> lines.put(
                                line.getKey().strip().toLowerCase(Locale.ROOT),
                                line.getValue().asText().strip()));
                cards.put(Integer.parseInt(card.group(1)), lines);
            }
        }
        return cards;
    }

    private static JsonNode tree(HardwareSource source) {
        try {
            JsonNode tree = JSON.readTree(source.text());
            if (tree != null && tree.isObject()) {
                return tree;
            }
        } catch (JsonProcessingException broken) {
            throw source.at(
                    broken.getLocation() == null ? 0 : broken.getLocation().getLineNr(),
                    "not well-formed JSON (expected: a whole document)");
        }
        throw source.problem("no object (expected: the output of rocm-smi --json)");
    }

    private static void card(HardwareSource source, NodeBuilder builder, Map<String, String> card) {
        String address = Amounts.pciAddress(first(card, "pci bus"));
        String id = first(card, "unique id");
        String memory = first(card, "vram total memory (b)");
        String model = source.model().isEmpty()
                ? first(card, "card series", "device name", "card model", "market name")
                : source.model();
        boolean readable = memory.matches("[0-9]{0,15}");
        // Without any id the agent takes an unreadable card for the one that was at its address.
        String fallbackId = readable ? address : "";
        builder.device()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setVendor("AMD")
                .setModel(model)
                .setHardwareId(NO_ID.contains(id) || id.contains(" ") ? fallbackId : id)
                .setPciAddress(address)
                .setMemoryBytes(
                        memory.isEmpty() || !readable
                                ? 0
                                : Amounts.bytes(source, 0, "VRAM Total Memory (B)", memory, 0));
        builder.reading(new DeviceReading(
                readable ? "" : "cannot read VRAM Total Memory",
                telemetry(card, builder.spec().getDevicesCount() - 1)));
    }

    private static DeviceTelemetry telemetry(Map<String, String> card, int ordinal) {
        DeviceTelemetry.Builder telemetry = DeviceTelemetry.newBuilder();
        // The newer and the older name of the memory busy percentage (rocm_smi.py, showMemUse).
        TelemetryValues.optionalPercentInMilli(first(card, "gpu memory read/write activity (%)", "gpu memory use (%)"))
                .ifPresent(telemetry::setMemoryBandwidthMilli);
        return telemetry
                .setOrdinal(ordinal)
                .setUseMilli(TelemetryValues.percentInMilli(first(card, "gpu use (%)")))
                .setUseUnknown(TelemetryValues.optionalPercentInMilli(first(card, "gpu use (%)"))
                        .isEmpty())
                .setMemoryUsedBytes(Math.min(
                        JobLimits.MEMORY_BYTES_MAX, TelemetryValues.amount(first(card, "vram total used memory (b)"))))
                .setTemperatureCelsius(TelemetryValues.whole(
                        first(card, "temperature (sensor junction) (c)", "temperature (sensor edge) (c)")))
                .setPowerWatts(TelemetryValues.whole(
                        first(card, "current socket graphics package power (w)", "average graphics package power (w)")))
                .setPowerLimitWatts(TelemetryValues.whole(first(card, "max graphics package power (w)")))
                .setClockMhz(TelemetryValues.whole(first(card, "sclk clock speed:", "sclk clock speed")))
                .build();
    }

    private static String first(Map<String, String> card, String... keys) {
        for (String key : keys) {
            String value = card.getOrDefault(key, "");
            if (!value.isEmpty() && !value.equals("N/A")) {
                return value;
            }
        }
        return "";
    }
}
