package io.surestate.manifest.hardware;

import io.surestate.api.limits.JobLimits;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses hwloc XML, versions 2 and 3: packages, NUMA nodes with cores and memory, OS devices (accelerators, NICs,
 * disks), and the matrix of NVLink bandwidths. Memory of GPUs that the kernel shows as NUMA nodes is not counted as
 * memory of the machine.
 */
final class HwlocXml implements HardwareReader {
    private static final int OS_INDEX_MAX = 1_000_000;
    private static final int CACHE_DEPTH_MAX = 5;
    /** By the numbers of {@code hwloc_obj_cache_type_e}. */
    private static final List<String> CACHE_TYPES = List.of("unified", "data", "instruction");

    @Override
    public Hardware read(HardwareSource source) {
        XmlElement topology = XmlTree.read(source, "topology");
        XmlElement machine = topology.first("object")
                .filter(object -> object.attribute("type").equals("Machine"))
                .orElseThrow(() -> source.at(topology.line(), "topology", "", "an <object type=\"Machine\">"));
        NodeBuilder builder = new NodeBuilder(source);
        Map<Integer, BitSet> numaNodes = new HashMap<>();
        processors(source, builder, numaNodes, machine, NodeBuilder.UNKNOWN);
        HwlocDevices devices = new HwlocDevices(source, builder, numaNodes, topology.attribute("version"));
        devices.gather(machine, machine);
        new HwlocDistances(source, builder, devices.byId()).read(topology);
        return builder.build();
    }

    private static void processors(
            HardwareSource source, NodeBuilder builder, Map<Integer, BitSet> numaNodes, XmlElement object, int socket) {
        int inner = socket;
        switch (object.attribute("type")) {
            case "Package" -> {
                builder.spec().setSockets(builder.spec().getSockets() + 1);
                if (builder.spec().getCpuModel().isEmpty()) {
                    builder.spec().setCpuModel(info(object, "CPUModel"));
                }
                inner = index(source, object);
            }
            case "NUMANode" -> numaNode(source, builder, numaNodes, object, socket);
            case "L1Cache", "L1iCache", "L2Cache", "L2iCache", "L3Cache", "L4Cache" -> cache(source, builder, object);
            default -> {}
        }
        for (XmlElement child : object.all("object").toList()) {
            processors(source, builder, numaNodes, child, inner);
        }
    }

    private static void cache(HardwareSource source, NodeBuilder builder, XmlElement cache) {
        int line = cache.line();
        int level = Amounts.whole(source, line, "depth", cache.attribute("depth"), CACHE_DEPTH_MAX);
        int type = Amounts.whole(source, line, "cache_type", cache.attribute("cache_type"), CACHE_TYPES.size() - 1);
        long bytes = Amounts.bytes(source, line, "cache_size", cache.attribute("cache_size"), 0);
        builder.caches().add(level, CACHE_TYPES.get(type), bytes);
    }

    private static void numaNode(
            HardwareSource source, NodeBuilder builder, Map<Integer, BitSet> numaNodes, XmlElement numa, int socket) {
        int id = index(source, numa);
        if (numa.attribute("subtype").equals("GPUMemory")) {
            builder.note("NUMA node " + id + " is GPU memory: skipped");
            return;
        }
        if (numaNodes.containsKey(id)) {
            throw source.at(numa.line(), "os_index", Integer.toString(id), "each NUMA node once");
        }
        BitSet cores = CpuSets.mask(source, numa.line(), "cpuset", numa.attribute("cpuset"));
        builder.numaNode(id).setSocket(socket);
        // High-bandwidth memory is a separate NUMA node without cores.
        boolean taken = numaNodes.values().stream().anyMatch(cores::intersects);
        numaNodes.put(id, taken ? new BitSet() : cores);
        if (!taken) {
            builder.cores(id, cores);
        }
        String memory = numa.attribute("local_memory");
        if (memory.isEmpty()) {
            builder.note("NUMA node " + id + ": its memory size is missing");
        } else {
            long bytes = Amounts.bytes(source, numa.line(), "local_memory", memory, 0);
            builder.numaNode(id).setMemoryBytes(bytes);
            long sum = builder.spec().getMemoryBytes() + bytes;
            if (sum > JobLimits.MEMORY_BYTES_MAX) {
                throw source.at(numa.line(), "local_memory", memory, "at most 2^50 bytes in all");
            }
            builder.spec().setMemoryBytes(sum);
        }
    }

    private static int index(HardwareSource source, XmlElement object) {
        return Amounts.whole(source, object.line(), "os_index", object.attribute("os_index"), OS_INDEX_MAX);
    }

    static String info(XmlElement object, String name) {
        return object.all("info")
                .filter(info -> info.attribute("name").equals(name))
                .map(info -> info.attribute("value").strip())
                .findFirst()
                .orElse("");
    }
}
