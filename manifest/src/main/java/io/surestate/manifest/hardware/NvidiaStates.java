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

    private static final List<NvidiaField> FAULTS = List.of(
            new NvidiaField("gpu_reset_status/reset_required", "Yes", "requires a reset"),
            new NvidiaField(
                    "gpu_reset_status/drain_and_reset_recommended", "Yes", "the driver asks for a drain and a reset"),
            new NvidiaField("remapped_rows/remapped_row_failure", "Yes", "row remapping failed"),
            new NvidiaField("remapped_rows/remapped_row_pending", "Yes", "a row is to be remapped"),
            new NvidiaField("remapped_banks/bank_remapper_pending", "Yes", "a bank is to be remapped"),
            new NvidiaField("retired_pages/pending_retirement", "Yes", "a page is to be retired"),
            new NvidiaField("retired_pages/pending_blacklist", "Yes", "a page is to be retired"),
            new NvidiaField(
                    "ecc_errors/aggregate/sram_threshold_exceeded",
                    "Yes",
                    "has had too many SRAM errors, and needs service"),
            new NvidiaField(
                    "ecc_errors/unrepairable_memory", "Yes", "has memory that cannot be repaired, and needs service"),
            new NvidiaField(
                    "ecc_errors/channel_repair_pending", "Yes", "a memory channel is to be repaired by a reset"),
            new NvidiaField(
                    "ecc_errors/tpc_repair_pending", "Yes", "a processing cluster is to be repaired by a reset"),
            new NvidiaField(
                    "compute_mode", "(?i)Prohibited", "its compute mode is Prohibited; run nvidia-smi -c DEFAULT"),
            new NvidiaField(
                    "gpu_virtualization_mode/virtualization_mode",
                    "(?i)Host V.*",
                    "it serves virtual machines: VALUE"));

    private static final List<NvidiaField> WARNINGS = List.of(
            slowdown("hw_thermal_slowdown", "it is too hot, and the hardware has slowed it"),
            slowdown("hw_power_brake_slowdown", "the power supply has slowed it"),
            slowdown("hw_slowdown", "the hardware has slowed it"),
            slowdown("sw_thermal_slowdown", "it is too hot, and the driver has slowed it"));

    private NvidiaStates() {}

    private static NvidiaField slowdown(String name, String reason) {
        return new NvidiaField("clocks_event_reasons/clocks_event_reason_" + name, "Active", reason);
    }

    static Optional<String> recovery(XmlElement gpu) {
        return new NvidiaField(
                        "gpu_recovery_action",
                        "(?!" + NvidiaFabric.RECOVERY_ACTIONS + "$)" + NvidiaField.ANY_BUT_NONE,
                        "the driver asks for recovery: VALUE")
                .of(gpu);
    }

    /** Returns why the GPU must get no task. */
    static Optional<String> fault(XmlElement gpu) {
        return first(FAULTS, gpu).or(() -> retiredPages(gpu)).or(() -> emptyMig(gpu));
    }

    /** Returns why a GPU, which is one of all these, may slow its tasks. */
    static Optional<String> warning(XmlElement gpu, List<XmlElement> all) {
        return first(WARNINGS, gpu).or(() -> narrowLink(gpu, all)).or(() -> unreadableSensor(gpu));
    }

    private static Optional<String> first(List<NvidiaField> states, XmlElement gpu) {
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
