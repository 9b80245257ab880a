package io.surestate.agent.discovery;

import io.surestate.api.v1.Device;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The NUMA nodes that are the memory of GPUs. NVIDIA's driver makes one for each coherent GPU, as on GH200 and GB200.
 * Thread-safe.
 *
 * @param proc {@code /proc}
 */
public record GpuMemoryNodes(Path proc) {
    private static final Pattern NODE = Pattern.compile("(?m)^Node:\\s*([0-9]{1,6})\\s*$");

    /** That of a GPU, or of a MIG instance's GPU. */
    public Optional<Integer> of(Device device) {
        return SysfsFiles.isPciAddress(device.getPciAddress())
                ? of(gpus().resolve(device.getPciAddress()))
                : Optional.empty();
    }

    Set<Integer> all() {
        return SysfsFiles.list(gpus()).stream().flatMap(gpu -> of(gpu).stream()).collect(Collectors.toSet());
    }

    private Path gpus() {
        return proc.resolve("driver/nvidia/gpus");
    }

    private static Optional<Integer> of(Path gpu) {
        Matcher node = NODE.matcher(SysfsFiles.text(gpu.resolve("numa_status")));
        return node.find() ? Optional.of(Integer.valueOf(node.group(1))) : Optional.empty();
    }
}
