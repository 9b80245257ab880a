package io.surestate.testkit.tray;

import io.surestate.testkit.tray.Tray.Setup;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Computes what {@code nvidia-smi} prints on an idle, healthy tray. Pure. */
record SmiOutput(Tray tray, Setup setup) {
    /** All captured models have these values, unless their descriptions have others. */
    private static final String COMMON_FIELDS = """
            display_attached = Yes
            display_active = Disabled
            persistence_mode = Enabled
            addressing_mode = ATS
            c2c_mode = Enabled
            compute_mode = Default
            fan_speed = N/A
            gpu_recovery_action = None
            gpu_virtualization_mode/virtualization_mode = None
            pci/pci_gpu_link_info/link_widths/max_link_width = 16x
            pci/pci_gpu_link_info/link_widths/current_link_width = 16x
            clocks_event_reasons/clocks_event_reason_gpu_idle = Active
            clocks_event_reasons/clocks_event_reason_hw_slowdown = Not Active
            fb_memory_usage/used = 0 MiB
            utilization/gpu_util = 0 %
            ecc_errors/volatile/dram_uncorrectable = 0
            ecc_errors/unrepairable_memory = No
            retired_pages/pending_retirement = N/A
            retired_pages/double_bit_retirement/retired_count = N/A
            remapped_rows/remapped_row_pending = No
            temperature/gpu_temp = 30 C
            fabric/state = Completed
            fabric/status = Success
            fabric/health/summary = Healthy
            fabric/health/bandwidth = Full
            fabric/health/route_recovery_in_progress = False
            fabric/health/route_unhealthy = False
            fabric/health/access_timeout_recovery = False
            fabric/health/incorrect_configuration = N/A
            fabric/health/partition_assigned = N/A
            """;

    /** Returns the output for each list of arguments. */
    Map<String, String> byArguments() {
        Tray.Links links = tray.gpus().links();
        return Map.of(
                "-q -x",
                "<?xml version=\"1.0\" ?>\n<nvidia_smi_log><attached_gpus>4</attached_gpus>\n" + eachGpu(this::gpu)
                        + "</nvidia_smi_log>\n",
                "-L",
                eachGpu(gpu -> heading(gpu) + join(Tray.instancesOf(gpu, setup), this::listedInstance)),
                "topo -m",
                matrix(),
                "nvlink -s",
                eachLink(links.speed()),
                "nvlink -e",
                eachLink("Symbol Errors: " + (links.counted() ? "0" : "N/A")),
                "nvlink -gt d",
                eachLink("Data Tx: " + (links.counted() ? "0 KiB" : "N/A")));
    }

    private String gpu(int gpu) {
        Map<String, String> fields = new TreeMap<>();
        COMMON_FIELDS.lines().map(line -> line.split(" = ", 2)).forEach(pair -> fields.put(pair[0], pair[1]));
        fields.putAll(tray.gpus().fields());
        int instances = Tray.instancesOf(gpu, setup);
        fields.put("product_name", tray.gpus().model());
        fields.put("uuid", tray.uuid(gpu));
        fields.put("minor_number", Integer.toString(gpu));
        fields.put("fb_memory_usage/total", tray.gpus().mebibytes() + " MiB");
        fields.put("fabric/clusterUuid", Tray.CLUSTER_UUID);
        fields.put("fabric/cliqueId", Long.toString(tray.gpus().clique()));
        fields.put("mig_mode/current_mig", instances == 0 ? "Disabled" : "Enabled");
        fields.put("mig_devices", instances == 0 ? "None" : join(instances, this::instance));
        fields.put("processes", "\n");
        return "<gpu id=\"0000" + tray.gpus().addresses().get(gpu).toUpperCase(Locale.ROOT) + "\">\n" + xml(fields)
                + "</gpu>\n";
    }

    private String instance(int index) {
        Tray.Instance half = tray.gpus().instance();
        return xml(Map.of(
                "mig_device/index", Integer.toString(index),
                "mig_device/gpu_instance_id", Integer.toString(index + 1),
                "mig_device/compute_instance_id", "0",
                "mig_device/device_attributes/shared/multiprocessor_count", Integer.toString(half.multiprocessors()),
                "mig_device/fb_memory_usage/total", half.mebibytes() + " MiB"));
    }

    /** Nests the values by the parts of their paths. */
    private static String xml(Map<String, String> fields) {
        Map<String, Map<String, String>> children = new TreeMap<>();
        fields.forEach((path, value) -> {
            String[] parts = path.split("/", 2);
            children.computeIfAbsent(parts[0], first -> new TreeMap<>()).put(parts.length == 1 ? "" : parts[1], value);
        });
        return children.entrySet().stream()
                .map(child -> "<%s>%s</%1$s>\n"
                        .formatted(
                                child.getKey(),
                                child.getValue().containsKey("")
                                        ? child.getValue().get("")
                                        : xml(child.getValue())))
                .collect(Collectors.joining());
    }

    private String heading(int gpu) {
        return "GPU " + gpu + ": " + tray.gpus().model() + " (UUID: " + tray.uuid(gpu) + ")\n";
    }

    private String listedInstance(int index) {
        return "  MIG %-11s Device %2d: (UUID: %s)\n"
                .formatted(
                        tray.gpus().instance().profile(),
                        index,
                        tray.uuid(index).replace("GPU-", "MIG-"));
    }

    private String eachLink(String text) {
        return eachGpu(gpu ->
                heading(gpu) + join(tray.gpus().links().count(), link -> "\t Link " + link + ": " + text + "\n"));
    }

    /** The tool lists neither the devices that manage planes nor those of an embedded switch. */
    private String matrix() {
        List<String> nics = tray.network().stream()
                .flatMap(function -> function.adapters().stream())
                .filter(adapter -> adapter.ports().size() == 1)
                .map(Tray.Adapter::name)
                .toList();
        String nvlink = "\tNV" + tray.gpus().links().count();
        return eachGpu(gpu -> "\tGPU" + gpu) + join(nics.size(), nic -> "\tNIC" + nic)
                + "\tCPU Affinity\tNUMA Affinity\tGPU NUMA ID\n"
                + eachGpu(gpu -> "GPU" + gpu + eachGpu(other -> other == gpu ? "\t X " : nvlink)
                        + "\tSYS".repeat(nics.size()) + affinity(gpu))
                + join(
                        nics.size(),
                        nic -> "NIC" + nic + "\tSYS".repeat(4)
                                + join(nics.size(), other -> other == nic ? "\t X " : "\tSYS") + "\t\t\t\t\n")
                + "\nNIC Legend:\n\n" + join(nics.size(), nic -> "  NIC" + nic + ": " + nics.get(nic) + "\n");
    }

    private String affinity(int gpu) {
        int socket = Tray.socketOf(gpu);
        int first = Tray.firstNumaNodeOf(2 * socket);
        return "\t" + tray.sockets().get(socket).cpus() + "\t" + socket + "," + first + "-" + (first + 15) + "\t\t"
                + (tray.numaMode() ? Integer.toString(Tray.firstNumaNodeOf(gpu)) : "N/A") + "\n";
    }

    private static String eachGpu(IntFunction<String> text) {
        return Tray.gpuIndexes().mapToObj(text).collect(Collectors.joining());
    }

    private static String join(int count, IntFunction<String> text) {
        return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining());
    }
}
