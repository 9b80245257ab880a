package io.surestate.cli.nodetest;

import io.surestate.api.v1.Device;
import io.surestate.manifest.dialect.EnumNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares a node's devices with those that its probe could open, and their driver's library. Pure. */
final class DeviceChecks {
    /** Files that a working driver need not have. A missing IMEX channel that matters is a condition of the node. */
    private static final Pattern OPTIONAL = Pattern.compile(".*/(nvidia-uvm-tools|channel0|devmm_svm|hisi_hdc)");

    private DeviceChecks() {}

    static List<Comparison> of(TestedNode node, ProbeOutput output) {
        List<Comparison> all = new ArrayList<>(List.of(devices(node, output)));
        node.libraries().forEach(name -> all.add(library(name, node, output)));
        output.value("cuda").map(DeviceChecks::cuda).ifPresent(all::add);
        return all;
    }

    private static Comparison devices(TestedNode node, ProbeOutput output) {
        List<String> remedies = new ArrayList<>(node.faults());
        List<Device> withheld = node.offered().stream()
                .filter(device -> !node.withheld(device).isEmpty())
                .toList();
        long usable = node.free().stream()
                .filter(device -> unopened(device, output).isEmpty())
                .limit(node.requested())
                .count();
        if (usable < node.requested()) {
            node.free().forEach(device -> remedies.addAll(unopened(device, output)));
        }
        int busy = node.offered().size() - withheld.size() - node.requested();
        if (busy > 0 && node.requested() == 0) {
            remedies.add("Other jobs hold the devices, so none was tested. Test again when one is free.");
        }
        node.node().getStatus().getConditionsList().stream()
                .filter(condition -> condition.getName().startsWith("discovery/"))
                .forEach(condition -> remedies.add(TestedNode.describe(condition) + " Run that tool on the node."));
        return new Comparison(
                "devices",
                describe(node.offered()),
                node.offered().isEmpty() ? "none" : usable + (busy == 0 ? "" : " (" + busy + " busy, not tested)"),
                remedies);
    }

    static String describe(List<Device> devices) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        devices.forEach(device -> counts.merge(
                (device.getModel().isEmpty()
                                ? EnumNames.shortName(device.getKind().getValueDescriptor())
                                : device.getModel() + " " + device.getPartition())
                        .strip(),
                1,
                Integer::sum));
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(line -> line.getValue() + " " + line.getKey())
                        .collect(Collectors.joining(", "));
    }

    private static List<String> unopened(Device device, ProbeOutput output) {
        return device.getFilesList().stream()
                .map(file -> switch (output.access("file", file).orElse(ProbeOutput.Access.BROKEN)) {
                    case OK -> "";
                    case MISSING ->
                        OPTIONAL.matcher(file).matches()
                                ? ""
                                : file + " is missing. Load the driver, and create its device files at each boot.";
                    case FILTERED ->
                        "A cgroup denies " + file + ". Remove DeviceAllow= and DevicePolicy= from the agent's unit.";
                    case FORBIDDEN ->
                        "The task's account may not open " + file
                                + ". Add the account to the file's group, such as render or video.";
                    case BROKEN -> "The driver refuses to open " + file + ". Read the node's kernel log.";
                })
                .filter(problem -> !problem.isEmpty())
                .toList();
    }

    private static Comparison library(String name, TestedNode node, ProbeOutput output) {
        boolean found = output.hasLibrary(name);
        return Comparison.of(
                "driver library",
                name,
                found ? name : "none",
                found,
                node.image()
                        ? "The container cannot load " + name + ". Use an image with glibc, and check the node's driver"
                                + " and its spec in containers.cdiDirectories."
                        : "The task cannot load " + name + ". Install the driver's libraries, and run ldconfig.");
    }

    /** The codes are those of CUresult in NVIDIA's cuda.h. */
    private static Comparison cuda(String code) {
        String remedy = switch (code) {
            case "802" -> "The NVLink fabric is not ready. Start nvidia-fabricmanager.";
            case "803", "804" ->
                "The library does not match the kernel's driver. Reboot after a driver upgrade, and generate the CDI spec again.";
            default -> "Run nvidia-smi on the node, check that nvidia-uvm is loaded, and read the kernel log.";
        };
        boolean starts = code.equals("0");
        return Comparison.of(
                "cuda",
                "starts",
                starts ? "starts" : "error " + code,
                starts,
                "cuInit failed with " + code + ". " + remedy);
    }
}
