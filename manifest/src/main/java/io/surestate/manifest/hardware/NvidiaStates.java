package io.surestate.manifest.hardware;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the fields of {@code nvidia-smi -q -x} that say that a GPU is unusable, needs service or is slowed. The manual's table of device
 * faults has the same rows, and the fields that are left out. Sources: the manual of nvidia-smi, and nvml.h. Stateless.
 */
final class NvidiaStates {
    /** NVIDIA replaces a GPU that has retired so many pages, since the table for them is nearly full. */
    private static final int RETIRED_PAGES_MAX = 60;

    /** Describes a state by the path of its field, and by a pattern for the values that show it. */
    private record State(String path, String values, String reason) {
        Optional<String> of(XmlElement gpu) {
            return Optional.of(NvidiaHealth.value(gpu, path.split("/", -1)))
                    .filter(value -> !value.isEmpty() && value.matches(values))
                    .map(value -> reason.replace("VALUE", value));
        }
    }

    private static final String ANY_BUT_NONE = "(?!None$|Requested functionality).+";

    private static final List<State> FAULTS = List.of(
            new State("gpu_reset_status/reset_required", "Yes", "requires a reset"),
            new State("gpu_reset_status/drain_and_reset_recommended", "Yes", "the driver asks for a drain and a reset"),
            new State("remapped_rows/remapped_row_failure", "Yes", "row remapping failed"),
            new State("remapped_rows/remapped_row_pending", "Yes", "a row is to be remapped"),
            new State("retired_pages/pending_retirement", "Yes", "a page is to be retired"),
            new State("retired_pages/pending_blacklist", "Yes", "a page is to be retired"),
            new State(
                    "ecc_errors/aggregate/sram_threshold_exceeded",
                    "Yes",
                    "has had too many SRAM errors, and needs service"),
            new State("ecc_errors/unrepairable_memory", "Yes", "has memory that cannot be repaired, and needs service"),
            new State("ecc_errors/channel_repair_pending", "Yes", "a memory channel is to be repaired by a reset"),
            new State("ecc_errors/tpc_repair_pending", "Yes", "a processing cluster is to be repaired by a reset"),
            new State("fabric/health/summary", "Unhealthy", "its NVLink fabric is unhealthy"),
            new State("fabric/health/route_unhealthy", "True", "a route of its NVLink fabric is unhealthy"),
            new State(
                    "fabric/health/incorrect_configuration",
                    ANY_BUT_NONE,
                    "its NVLink fabric is configured incorrectly: VALUE"),
            new State("compute_mode", "(?i)Prohibited", "its compute mode is Prohibited; run nvidia-smi -c DEFAULT"),
            new State(
                    "gpu_virtualization_mode/virtualization_mode",
                    "(?i)Host V.*",
                    "it serves virtual machines: VALUE"));

    private static final List<State> WARNINGS = List.of(
            slowdown("hw_thermal_slowdown", "it is too hot, and the hardware has slowed it"),
            slowdown("hw_power_brake_slowdown", "the power supply has slowed it"),
            slowdown("hw_slowdown", "the hardware has slowed it"),
            slowdown("sw_thermal_slowdown", "it is too hot, and the driver has slowed it"),
            new State("fabric/health/bandwidth", "Degraded", "its NVLink bandwidth is degraded"),
            new State("fabric/health/summary", "Limited.*", "its NVLink fabric has limited capacity"),
            new State(
                    "fabric/health/route_recovery_in_progress",
                    "True",
                    "a route of its NVLink fabric is being recovered"),
            new State(
                    "fabric/health/access_timeout_recovery", "True", "its NVLink fabric is recovering from a timeout"));

    private NvidiaStates() {}

    private static State slowdown(String name, String reason) {
        return new State("clocks_event_reasons/clocks_event_reason_" + name, "Active", reason);
    }

    static Optional<String> recovery(XmlElement gpu) {
        return new State("gpu_recovery_action", ANY_BUT_NONE, "the driver asks for recovery: VALUE").of(gpu);
    }

    /** Returns why the GPU must get no task. */
    static Optional<String> fault(XmlElement gpu) {
        return first(FAULTS, gpu).or(() -> retiredPages(gpu)).or(() -> emptyMig(gpu));
    }

    /** Returns why a GPU, which is one of all these, may slow its tasks. */
    static Optional<String> warning(XmlElement gpu, List<XmlElement> all) {
        return first(WARNINGS, gpu).or(() -> narrowLink(gpu, all)).or(() -> unreadableSensor(gpu));
    }

    private static Optional<String> first(List<State> states, XmlElement gpu) {
        return states.stream().flatMap(state -> state.of(gpu).stream()).findFirst();
    }

    private static Optional<String> retiredPages(XmlElement gpu) {
        long pages = Stream.of("multiple_single_bit_retirement", "double_bit_retirement")
                .mapToLong(cause -> TelemetryValues.amount(gpu.textAt("retired_pages", cause, "retired_count")))
                .sum();
        return pages >= RETIRED_PAGES_MAX
                ? Optional.of("has retired " + pages + " pages, and needs service")
                : Optional.empty();
    }

    /** In MIG mode, CUDA sees only instances. */
    private static Optional<String> emptyMig(XmlElement gpu) {
        boolean empty = gpu.textAt("mig_mode", "current_mig").equals("Enabled")
                && gpu.first("mig_devices")
                        .flatMap(devices -> devices.first("mig_device"))
                        .isEmpty();
        return empty
                ? Optional.of("is in MIG mode without instances; create some, or run nvidia-smi -mig 0")
                : Optional.empty();
    }

    /** Some servers wire fewer lanes than a GPU has, so only its peers show what is normal. */
    private static Optional<String> narrowLink(XmlElement gpu, List<XmlElement> all) {
        long widest = all.stream()
                .filter(other -> other.textAt("product_name").equals(gpu.textAt("product_name")))
                .mapToLong(NvidiaStates::lanes)
                .max()
                .orElse(0);
        return lanes(gpu) > 0 && lanes(gpu) < widest
                ? Optional.of("its PCIe link has " + lanes(gpu) + " lanes, and those of its peers " + widest)
                : Optional.empty();
    }

    private static long lanes(XmlElement gpu) {
        return TelemetryValues.amount(gpu.textAt("pci", "pci_gpu_link_info", "link_widths", "current_link_width"));
    }

    private static Optional<String> unreadableSensor(XmlElement gpu) {
        return Stream.of(gpu.textAt("temperature", "gpu_temp"), gpu.textAt("fan_speed"))
                .filter(text -> text.contains("Unknown Error") || text.equals("ERR!"))
                .findFirst()
                .map(any -> "the driver cannot read its temperature or fan");
    }
}
