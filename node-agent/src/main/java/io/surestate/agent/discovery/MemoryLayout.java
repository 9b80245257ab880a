package io.surestate.agent.discovery;

import io.surestate.agent.host.DurableFiles;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory that the kernel counts, in bytes. Immutable.
 *
 * @param byNumaNode by id
 */
public record MemoryLayout(long totalBytes, Map<Integer, Long> byNumaNode) {
    private static final long KIBI = 1024;
    private static final Pattern MEM_TOTAL = Pattern.compile("MemTotal: +([0-9]{1,15}) kB");

    public MemoryLayout {
        byNumaNode = Map.copyOf(byNumaNode);
    }

    /** As it is now, with whatever is hot-plugged. */
    public static MemoryLayout read(Path sysfs, long totalBytes) {
        Map<Integer, Long> nodes = new HashMap<>();
        for (Path directory : SysfsFiles.list(sysfs.resolve("devices/system/node"))) {
            String name = String.valueOf(directory.getFileName());
            Matcher total = MEM_TOTAL.matcher(SysfsFiles.text(directory.resolve("meminfo")));
            if (name.matches("node[0-9]{1,6}") && total.find()) {
                nodes.put(Integer.valueOf(name.substring("node".length())), Long.parseLong(total.group(1)) * KIBI);
            }
        }
        return new MemoryLayout(totalBytes, nodes);
    }

    /**
     * Without pooled memory. The kernel does not tell that from the machine's own, so the layout is stored while none is attached, and
     * is the upper bound while some may be.
     */
    public MemoryLayout own(Path file, boolean attached) throws IOException {
        if (!attached) {
            NodeSpec.Builder stored = NodeSpec.newBuilder().setMemoryBytes(totalBytes);
            new TreeMap<>(byNumaNode)
                    .forEach((id, bytes) -> stored.addNumaBuilder().setId(id).setMemoryBytes(bytes));
            DurableFiles.replace(file, stored.build().toByteArray());
            return this;
        }
        NodeSpec stored = NodeSpec.parseFrom(Files.readAllBytes(file));
        Map<Integer, Long> nodes = new HashMap<>();
        stored.getNumaList()
                .forEach(numa -> nodes.put(numa.getId(), Math.min(numa.getMemoryBytes(), of(numa.getId()))));
        return new MemoryLayout(Math.min(totalBytes, stored.getMemoryBytes()), nodes);
    }

    /** Without these NUMA nodes. The rest is added up, because their memory may have come online after the total was read. */
    MemoryLayout without(Set<Integer> numaNodes) {
        Map<Integer, Long> rest = new HashMap<>(byNumaNode);
        if (!rest.keySet().removeAll(numaNodes)) {
            return this;
        }
        long restBytes = rest.values().stream().mapToLong(Long::longValue).sum();
        return new MemoryLayout(Math.min(totalBytes, restBytes), rest);
    }

    long of(int numaNode) {
        return byNumaNode.getOrDefault(numaNode, 0L);
    }
}
