package io.surestate.manifest.hardware;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceTelemetry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses the JSON of {@code amd-smi static}, {@code metric} and {@code topology}: a list of GPUs, in newer versions
 * under {@code gpu_data}. Source: ROCm/amdsmi, amdsmi_cli/amdsmi_commands.py. Stateless.
 */
public final class AmdSmiJson {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int WEIGHT_OF_XGMI_HOP = 15;

    private AmdSmiJson() {}

    /** Reads {@code static}. The ASIC serial is the kernel's {@code unique_id} (ROCm/amdsmi, src/amd_smi/amd_smi.cc). */
    public static Hardware devices(HardwareSource source) {
        NodeBuilder builder = new NodeBuilder(source);
        for (JsonNode gpu : gpus(source)) {
            String address = Amounts.pciAddress(text(gpu, "/bus/bdf"));
            String serial =
                    text(gpu, "/asic/asic_serial").toLowerCase(Locale.ROOT).replaceFirst("^(0x)?0*", "");
            builder.device()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setVendor("AMD")
                    .setModel(text(gpu, "/asic/market_name"))
                    .setHardwareId(serial.matches("[0-9a-f]{1,16}") ? "0x" + serial : address)
                    .setPciAddress(address)
                    .setMemoryBytes(bytes(gpu, "/vram/size"));
        }
        AmdPartitions.distinguish(builder.spec().getDevicesBuilderList());
        return builder.build();
    }

    /** Reads {@code metric}. */
    public static List<DeviceReading> metrics(HardwareSource source) {
        List<DeviceReading> readings = new ArrayList<>();
        for (JsonNode gpu : gpus(source)) {
            DeviceTelemetry.Builder telemetry = DeviceTelemetry.newBuilder();
            // Activity of the memory controller (AMD SMI Python API, amdsmi_get_gpu_activity).
            TelemetryValues.optionalPercentInMilli(text(gpu, "/usage/umc_activity"))
                    .ifPresent(telemetry::setMemoryBandwidthMilli);
            readings.add(new DeviceReading(
                    "",
                    telemetry
                            .setOrdinal(readings.size())
                            .setUseMilli(TelemetryValues.percentInMilli(text(gpu, "/usage/gfx_activity")))
                            .setUseUnknown(TelemetryValues.optionalPercentInMilli(text(gpu, "/usage/gfx_activity"))
                                    .isEmpty())
                            .setMemoryUsedBytes(bytes(gpu, "/mem_usage/used_vram"))
                            .setTemperatureCelsius(Math.max(
                                    TelemetryValues.whole(text(gpu, "/temperature/hotspot")),
                                    TelemetryValues.whole(text(gpu, "/temperature/edge"))))
                            .setPowerWatts(TelemetryValues.whole(text(gpu, "/power/socket_power")))
                            .setClockMhz(TelemetryValues.whole(text(gpu, "/clock/gfx_0/clk")))
                            .build()));
        }
        return readings;
    }

    /** Reads {@code metric --ecc}, and returns the faults by the number of the GPU. */
    public static Map<Integer, String> memoryErrors(HardwareSource source) {
        return byGpu(
                source,
                gpu -> Optional.of(TelemetryValues.amount(text(gpu, "/ecc/total_uncorrectable_count")))
                        .filter(errors -> errors > 0)
                        .map(errors -> "uncorrectable errors: " + errors));
    }

    /** Reads {@code bad-pages}, which has a list of pages, one page or a text under each key, and returns the faults likewise. */
    public static Map<Integer, String> badPages(HardwareSource source) {
        return byGpu(
                source,
                gpu -> !gpu.path("un_res").isEmpty()
                        ? Optional.of("a bad page cannot be retired")
                        : Optional.of("a page is to be retired")
                                .filter(any -> !gpu.path("pending").isEmpty()));
    }

    /** Reads {@code metric --throttle}, and returns the warnings likewise. Running at the power limit is normal. */
    public static Map<Integer, String> slowdowns(HardwareSource source) {
        return byGpu(
                source,
                gpu -> Stream.of("prochot", "socket_thermal", "vr_thermal", "hbm_thermal")
                        .filter(cause -> text(gpu, "/throttle/" + cause + "_violation_status")
                                .equals("ACTIVE"))
                        .findFirst()
                        .map(cause -> "it is too hot, and the hardware has slowed it (" + cause + ")"));
    }

    private static Map<Integer, String> byGpu(HardwareSource source, Function<JsonNode, Optional<String>> reason) {
        Map<Integer, String> reasons = new TreeMap<>();
        JsonNode gpus = gpus(source);
        for (int i = 0; i < gpus.size(); i++) {
            int number = gpus.path(i).path("gpu").asInt(i);
            reason.apply(gpus.path(i)).ifPresent(text -> reasons.put(number, text));
        }
        return reasons;
    }

    /** Reads {@code topology}. As with {@code rocm-smi}, an XGMI path of several hops is no link. */
    public static Hardware topology(HardwareSource source) {
        NodeBuilder builder = new NodeBuilder(source);
        JsonNode gpus = gpus(source);
        long speed = LinkSpeeds.ofModel(source.model()).orElse(0);
        for (int from = 0; from < gpus.size(); from++) {
            builder.device().setKind(DeviceKind.DEVICE_KIND_GPU);
            for (int to = from + 1; to < gpus.size(); to++) {
                JsonNode link = gpus.path(from).path("links").path(to);
                String type = text(link, "/link_type");
                if (type.equals("PCIE")) {
                    builder.link(from, to, type, 0);
                } else if (type.equals("XGMI") && link.path("weight").asInt() <= WEIGHT_OF_XGMI_HOP) {
                    builder.link(from, to, type, speed);
                }
            }
        }
        return builder.build();
    }

    private static JsonNode gpus(HardwareSource source) {
        try {
            JsonNode tree = JSON.readTree(source.text());
            JsonNode gpus = tree.isArray() ? tree : tree.path("gpu_data");
            if (gpus.isArray() && gpus.size() <= NodeLimits.DEVICES_PER_NODE_MAX) {
                return gpus;
            }
        } catch (JsonProcessingException broken) {
            throw source.problem("not well-formed JSON (expected: a whole document)");
        }
        throw source.problem("no list of one machine's GPUs (expected: the output of amd-smi --json)");
    }

    /** The tool's "MB" are MiB. */
    private static long bytes(JsonNode gpu, String pointer) {
        return Math.min(JobLimits.MEMORY_BYTES_MAX >> 20, TelemetryValues.amount(text(gpu, pointer))) << 20;
    }

    /** A plain value, or that of an object with value and unit; empty if unknown. */
    private static String text(JsonNode gpu, String pointer) {
        JsonNode field = gpu.at(pointer);
        String text =
                (field.isObject() ? field.path("value") : field).asText("").strip();
        return text.equals("N/A") ? "" : text;
    }
}
