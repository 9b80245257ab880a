package io.surestate.manifest.hardware;

import io.surestate.api.v1.DeviceKind;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Parses {@code npu-smi info -t topo}. The table names no NUMA nodes: each CPU affinity is made one, numbered by first
 * core, and a note says so.
 */
final class NpuSmiTopo implements HardwareReader {
    private static final Pattern CELL = Pattern.compile("HCCS(?:_SW)?|SYS|SIO|UB|PHB|PXB|PIX|NA");

    @Override
    public Hardware read(HardwareSource source) {
        List<SourceLine> lines =
                SourceLine.of(source).stream().filter(line -> !line.isComment()).toList();
        // Cards with two chips have a column for each chip.
        String prefix = lines.stream().anyMatch(line -> line.text().contains("Phy-ID0")) ? "Phy-ID" : "NPU";
        TopoMatrix matrix = TopoMatrix.read(source, lines, prefix, CELL);
        NodeBuilder builder = new NodeBuilder(source);
        List<String> npus =
                matrix.names().stream().filter(name -> name.startsWith(prefix)).toList();
        Map<String, BitSet> cores = new HashMap<>();
        matrix.rows().forEach((npu, row) -> {
            if (npu.startsWith(prefix) && !row.affinity(0).isEmpty()) {
                cores.put(npu, CpuSets.list(source, row.line(), npu + " CPU affinity", row.affinity(0)));
            }
        });
        Map<BitSet, Integer> numaNodes = numaNodes(builder, cores);
        for (String npu : npus) {
            BitSet near = cores.get(npu);
            builder.device()
                    .setKind(DeviceKind.DEVICE_KIND_NPU)
                    .setVendor("Huawei")
                    .setModel(source.model())
                    .setNumaNode(
                            near == null ? NodeBuilder.UNKNOWN : numaNodes.getOrDefault(near, NodeBuilder.UNKNOWN));
            if (!matrix.rows().containsKey(npu)) {
                builder.note("the row of " + npu + " is missing: its NUMA node is unknown");
            }
        }
        links(source, builder, matrix, npus);
        return builder.build();
    }

    private static Map<BitSet, Integer> numaNodes(NodeBuilder builder, Map<String, BitSet> cores) {
        TreeSet<BitSet> sorted = new TreeSet<>(Comparator.comparing(CpuSets::ascending, NpuSmiTopo::compare));
        sorted.addAll(cores.values());
        Map<BitSet, Integer> numaNodes = new HashMap<>();
        for (BitSet near : sorted) {
            builder.cores(numaNodes.size(), near);
            numaNodes.put(near, numaNodes.size());
        }
        if (!numaNodes.isEmpty()) {
            builder.note("the table names no NUMA nodes: each CPU affinity is treated as one, numbered by first core");
        }
        return numaNodes;
    }

    private static int compare(List<Integer> a, List<Integer> b) {
        for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
            int order = a.get(i).compareTo(b.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(a.size(), b.size());
    }

    private static void links(HardwareSource source, NodeBuilder builder, TopoMatrix matrix, List<String> npus) {
        for (int from = 0; from < npus.size(); from++) {
            for (int to = from + 1; to < npus.size(); to++) {
                String path = matrix.between(npus.get(from), npus.get(to));
                boolean hccs = path.equals("HCCS");
                if (hccs && LinkSpeeds.ofModel(source.model()).isEmpty()) {
                    builder.note("the table names no model: the bandwidth of HCCS is unknown (set it with --model)");
                }
                if (!path.isEmpty() && !path.equals("NA")) {
                    builder.link(
                            from,
                            to,
                            path,
                            hccs ? LinkSpeeds.ofModel(source.model()).orElse(0) : 0);
                }
            }
        }
    }
}
