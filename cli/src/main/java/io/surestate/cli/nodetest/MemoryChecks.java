package io.surestate.cli.nodetest;

import io.surestate.api.v1.Device;
import io.surestate.command.output.Sizes;
import io.surestate.manifest.Quantity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the locked and shared memory, the memory limit and the NUMA nodes of a probe with its node's. Pure. */
final class MemoryChecks {
    private static final String UNLIMITED = "unlimited";
    private static final Pattern SHM_SIZE = Pattern.compile("(?:^|,)size=([0-9]{1,15})k(?:,|$)");
    private static final Pattern GPU_NODE = Pattern.compile("Node:\\s*([0-9]{1,6})");
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,6})(?:-([0-9]{1,6}))?");

    /** NCCL and PyTorch's data loaders need gigabytes. */
    private static final long SHM_BYTES_WANTED = 8L << 30;

    private MemoryChecks() {}

    /** @param limitBytes the memory that the probe holds */
    static List<Comparison> of(TestedNode node, ProbeOutput output, long limitBytes) {
        List<Comparison> all = new ArrayList<>(List.of(locked(node, output), shared(node, output)));
        if (node.image()) {
            all.add(limit(output, limitBytes));
        }
        all.add(numa(node, output));
        pageCache(output).ifPresent(all::add);
        return all;
    }

    /** The status of a GPU with MIG instances is empty, and that of a GPU without a NUMA node names the node -1. */
    private static Optional<Comparison> pageCache(ProbeOutput output) {
        return output.all("gpu-numa", 2).stream()
                .map(values -> values.get(1))
                .filter(status -> status.isEmpty() || GPU_NODE.matcher(status).matches())
                .findFirst()
                .map(any -> Comparison.warning(
                        "gpu memory",
                        "NUMA nodes",
                        "what the page cache leaves",
                        "Page cache of the host and of earlier tasks can fill the GPUs' memory. Load the nvidia module with"
                                + " NVreg_CoherentGPUMemoryMode=driver."));
    }

    private static Comparison locked(TestedNode node, ProbeOutput output) {
        String kibibytes = output.value("locked").orElse("unknown");
        boolean needed = RdmaChecks.hasRdma(node, output) || !node.offered().isEmpty();
        return Comparison.of(
                "locked memory",
                needed ? UNLIMITED : "not needed",
                kibibytes.matches("[0-9]{1,15}") ? Quantity.formatBytes(Long.parseLong(kibibytes) << 10) : kibibytes,
                !needed || kibibytes.equals(UNLIMITED),
                "RDMA and accelerators pin memory. Start the agent with LimitMEMLOCK=infinity, as its unit does.");
    }

    private static Comparison shared(TestedNode node, ProbeOutput output) {
        long wanted = Math.min(SHM_BYTES_WANTED, node.node().getSpec().getMemoryBytes() / 4);
        Optional<String> options = output.value("shm");
        Optional<Long> size =
                options.map(SHM_SIZE::matcher).filter(Matcher::find).map(found -> Long.parseLong(found.group(1)) << 10);
        return Comparison.of(
                "shared memory",
                "at least " + Sizes.about(wanted),
                options.isEmpty() ? "none" : size.map(Sizes::about).orElse("half of the RAM"),
                options.isPresent() && size.orElse(wanted) >= wanted,
                "Mount a writable tmpfs at /dev/shm on the node, or enlarge it: mount -o remount,size=50% /dev/shm.");
    }

    private static Comparison limit(ProbeOutput output, long limitBytes) {
        Optional<Long> visible = output.value("limit")
                .filter(text -> text.matches("[0-9]{1,15}"))
                .map(Long::valueOf);
        return Comparison.of(
                "memory limit",
                Sizes.about(limitBytes),
                visible.map(Sizes::about).orElse("not visible"),
                visible.filter(bytes -> bytes <= limitBytes).isPresent(),
                "Programs would size themselves for the whole node. Run the agent with drivers.controlGroups in use.");
    }

    private static Comparison numa(TestedNode node, ProbeOutput output) {
        Set<Integer> offered = new TreeSet<>();
        node.node().getSpec().getNumaList().stream()
                .filter(numa -> numa.getMemoryBytes() > 0)
                .forEach(numa -> offered.add(numa.getId()));
        // A task may get only the memory of its own GPUs. Which ones those are is unknown if other tenants hold some.
        List<String> held = node.requested() < node.free().size()
                ? List.of()
                : node.free().stream().map(Device::getPciAddress).toList();
        output.all("gpu-numa", 2).stream()
                .filter(values -> held.contains(values.get(0)))
                .map(values -> GPU_NODE.matcher(values.get(1)))
                .filter(Matcher::matches)
                .forEach(gpu -> offered.add(Integer.valueOf(gpu.group(1))));
        // A kernel without cpusets prints no list, and restricts nothing.
        List<Integer> usable = offered.stream()
                .filter(id ->
                        output.value("mems").map(list -> contains(list, id)).orElse(true))
                .toList();
        return Comparison.of(
                "numa nodes",
                list(offered),
                list(usable),
                usable.size() == offered.size(),
                "Add the missing ones to cpuset.mems of the cgroup that drivers.controlGroupParent names, and of its parents.");
    }

    private static boolean contains(String ranges, int id) {
        return RANGE.matcher(ranges)
                .results()
                .anyMatch(range -> Integer.parseInt(range.group(1)) <= id
                        && id <= Integer.parseInt(range.group(range.group(2) == null ? 1 : 2)));
    }

    private static String list(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
