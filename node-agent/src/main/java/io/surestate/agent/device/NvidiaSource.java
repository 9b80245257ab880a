package io.surestate.agent.device;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.DeviceMemory;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.TrayFabric;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * NVIDIA GPUs, with the state of their links, and with the UUIDs and profiles of MIG instances from {@code nvidia-smi -L} (NVIDIA MIG User Guide, "MIG Device Names").
 * Instances stay numbered by GPU, GPU instance and compute instance, which are known also when that list fails. Not thread-safe.
 */
final class NvidiaSource implements DeviceSource {
    private static final Pattern GPU = Pattern.compile("GPU \\d+: .*\\(UUID: (\\S+)\\)");
    private static final Pattern MIG = Pattern.compile("MIG\\s+(\\S+)\\s+Device\\s+\\d+: \\(UUID: (MIG-\\S+)\\)");

    private final Program program;
    private final DeviceSource gpus;
    private final KernelView kernel;
    private final NvlinkPolling links;
    private final InactiveLinks inactive = new InactiveLinks();

    private record Instance(String profile, String uuid) {}

    NvidiaSource(Program.Bounds bounds, KernelView kernel) {
        program = new Program("nvidia-smi", bounds);
        this.kernel = kernel;
        links = new NvlinkPolling(new NvidiaSmi(program));
        gpus = new SmiSource(SmiSource.Tool.NVIDIA, program, kernel, links::poll);
    }

    @Override
    public String name() {
        return gpus.name();
    }

    @Override
    public Finding refresh() {
        Finding finding = gpus.refresh();
        if (!(finding instanceof Found listed)) {
            return finding;
        }
        List<DeviceReading> readings = inactive.addTo(listed.readings(), listed.part(), links.status()).stream()
                .map(reading -> withLiveUsers(reading, listed.part().getDevices(reading.ordinal())))
                .toList();
        Found found = new Found(listed.part(), readings, listed.trouble());
        return found.part().getDevicesList().stream().anyMatch(device -> device.getParentPlusOne() > 0)
                ? named(
                        found,
                        instances(SmiSource.printed(program.run(List.of("-L"))).text()))
                : found;
    }

    /** The driver may list a process that has exited, and counts the page cache in a GPU's NUMA node as used. */
    private DeviceReading withLiveUsers(DeviceReading reading, Device device) {
        return reading.memory()
                .filter(memory -> memory.usedBytes() > 0)
                .map(memory -> reading.with(new DeviceMemory(
                        Math.max(0, memory.usedBytes() - kernel.pageCacheBytes(device)),
                        memory.users().stream()
                                .filter(user -> kernel.hasProcess(user.pid()))
                                .toList(),
                        memory.desktop())))
                .orElse(reading);
    }

    @Override
    public List<Domain> domains(List<Domain> before, Finding finding) {
        TrayFabric tray =
                TrayFabric.booting(before.isEmpty() ? "" : before.get(0).getName());
        return (finding instanceof Found found ? tray.after(found.part(), found.readings()) : tray).domains();
    }

    private static Found named(Found found, Map<String, List<Instance>> instances) {
        NodeSpec.Builder spec = found.part().toBuilder();
        Map<Integer, String> stableIds = new HashMap<>();
        String trouble = found.trouble();
        for (Device gpu : found.part().getDevicesList()) {
            List<Device.Builder> partitions = spec.getDevicesBuilderList().stream()
                    .filter(device -> device.getParentPlusOne() == gpu.getOrdinal() + 1)
                    .toList();
            partitions.forEach(device -> stableIds.put(device.getOrdinal(), device.getHardwareId()));
            List<Instance> listed = instances.getOrDefault(gpu.getHardwareId(), List.of());
            if (listed.size() == partitions.size()) {
                for (int i = 0; i < listed.size(); i++) {
                    partitions
                            .get(i)
                            .setHardwareId(listed.get(i).uuid())
                            .setPartition(listed.get(i).profile());
                }
            } else if (!partitions.isEmpty()) {
                trouble = "nvidia-smi -L: " + listed.size() + " MIG devices of " + gpu.getHardwareId() + " (expected: "
                        + partitions.size() + ")";
            }
        }
        return new Found(spec.build(), found.readings(), trouble, stableIds);
    }

    /** By the UUID of their GPU, in the order of their indexes. */
    private static Map<String, List<Instance>> instances(String text) {
        Map<String, List<Instance>> instances = new HashMap<>();
        String parent = "";
        for (String line : text.lines().map(String::strip).toList()) {
            Matcher gpu = GPU.matcher(line);
            Matcher mig = MIG.matcher(line);
            if (gpu.matches()) {
                parent = gpu.group(1);
            } else if (mig.matches()) {
                instances
                        .computeIfAbsent(parent, first -> new ArrayList<>())
                        .add(new Instance(mig.group(1), mig.group(2)));
            }
        }
        return instances;
    }
}
