package io.surestate.agent.discovery;

import io.surestate.api.v1.Device;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the NUMA nodes that are the memory of GPUs. NVIDIA's driver makes one for each coherent GPU, as on GH200 and GB200, and names it
 * in the GPU's {@code numa_status}. Each MIG instance is a NUMA node too, but that file cannot be read while the GPU has instances
 * (the driver's nv-procfs.c). Every NUMA node without CPUs that no other GPU names may then be theirs. Thread-safe.
 *
 * @param proc {@code /proc}
 * @param sysfs {@code /sys}
 */
public record GpuMemoryNodes(Path proc, Path sysfs) {
    private static final Pattern NODE = Pattern.compile("(?m)^Node:\\s*([0-9]{1,6})\\s*$");
    private static final String STATUS = "numa_status";

    /** Says whether the memory of any GPU is the kernel's. It does not call the driver, which may hang. */
    public boolean exist() {
        return !statusFiles().isEmpty();
    }

    /** Returns those that may hold the memory of a GPU or a MIG instance. */
    public Set<Integer> of(Device device) {
        return SysfsFiles.isPciAddress(device.getPciAddress())
                ? of(gpus().resolve(device.getPciAddress()).resolve(STATUS))
                : Set.of();
    }

    /** Returns the NUMA nodes that have CPUs, and are thus no GPU's. */
    public Set<Integer> withCpus() {
        return numaNodes(cpus -> !cpus.isEmpty());
    }

    /** Returns those of all GPUs. */
    public Set<Integer> all() {
        return statusFiles().stream().flatMap(status -> of(status).stream()).collect(Collectors.toSet());
    }

    private Set<Integer> of(Path status) {
        String text = SysfsFiles.text(status);
        return text.isEmpty() && Files.exists(status)
                ? unnamed()
                : named(text).map(Set::of).orElse(Set.of());
    }

    private Set<Integer> unnamed() {
        Set<Integer> named = statusFiles().stream()
                .flatMap(status -> named(SysfsFiles.text(status)).stream())
                .collect(Collectors.toSet());
        return numaNodes(String::isEmpty).stream()
                .filter(id -> !named.contains(id))
                .collect(Collectors.toSet());
    }

    private static Optional<Integer> named(String status) {
        Matcher node = NODE.matcher(status);
        return node.find() ? Optional.of(Integer.valueOf(node.group(1))) : Optional.empty();
    }

    private Set<Integer> numaNodes(Predicate<String> cpuList) {
        return SysfsFiles.list(sysfs.resolve("devices/system/node")).stream()
                .filter(node -> String.valueOf(node.getFileName()).matches("node[0-9]{1,6}"))
                .filter(node -> cpuList.test(SysfsFiles.text(node.resolve("cpulist"))))
                .map(node -> Integer.valueOf(String.valueOf(node.getFileName()).substring("node".length())))
                .collect(Collectors.toSet());
    }

    private List<Path> statusFiles() {
        return SysfsFiles.list(gpus()).stream()
                .map(gpu -> gpu.resolve(STATUS))
                .filter(Files::exists)
                .toList();
    }

    private Path gpus() {
        return proc.resolve("driver/nvidia/gpus");
    }
}
