package io.surestate.manifest.hardware;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Nic;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses {@code nvidia-smi topo -m}. Links are NVLINK, or by the name of the PCIe path (PIX, PXB, PHB, NODE, SYS),
 * whose bandwidth the table does not say. A NIC is in the NUMA node of a GPU that it reaches without crossing sockets.
 */
final class NvidiaSmiTopo implements HardwareReader {
    private static final Pattern CELL = Pattern.compile("NV[0-9]{1,3}|SYS|NODE|PHB|PXB|PIX|N/A");
    /** Paths that cross no host bridge. */
    private static final Set<String> SWITCHED = Set.of("PIX", "PXB");

    private static final Pattern NVLINK = Pattern.compile("NV([0-9]{1,3})");
    private static final Pattern LEGEND = Pattern.compile("\\s*(NIC[0-9]+): (\\S+)\\s*");

    @Override
    public Hardware read(HardwareSource source) {
        List<SourceLine> lines = SourceLine.of(source);
        TopoMatrix matrix = TopoMatrix.read(source, lines, "GPU", CELL);
        NodeBuilder builder = new NodeBuilder(source);
        List<String> gpus =
                matrix.names().stream().filter(name -> name.startsWith("GPU")).toList();
        for (String gpu : gpus) {
            Device.Builder device = builder.device()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setVendor("NVIDIA")
                    .setModel(source.model());
            TopoMatrix.Row row = matrix.rows().get(gpu);
            if (row == null) {
                builder.note("the row of " + gpu + " is missing: its NUMA node is unknown");
            } else {
                device.setNumaNode(numaNode(source, builder, gpu, row));
            }
        }
        links(source, builder, matrix, gpus);
        Map<String, String> members = nics(builder, matrix, gpus, lines);
        for (int gpu = 0; gpu < gpus.size(); gpu++) {
            members.put(gpus.get(gpu), "device " + gpu);
        }
        switches(builder, matrix, members);
        return builder.build();
    }

    /** The first of several NUMA nodes is that of the cores; the others are memory alone. */
    private static int numaNode(HardwareSource source, NodeBuilder builder, String gpu, TopoMatrix.Row row) {
        String affinity = row.affinity(1);
        if (affinity.isEmpty()) {
            builder.note(gpu + ": no NUMA affinity: its NUMA node is unknown");
            return NodeBuilder.UNKNOWN;
        }
        BitSet numaNodes = CpuSets.list(source, row.line(), gpu + " NUMA affinity", affinity);
        int numaNode = numaNodes.nextSetBit(0);
        if (numaNodes.cardinality() > 1) {
            builder.note(gpu + ": NUMA affinity " + affinity + ": its cores are assigned to the first");
        }
        builder.numaNode(numaNode);
        if (!row.affinity(0).isEmpty()) {
            builder.cores(numaNode, CpuSets.list(source, row.line(), gpu + " CPU affinity", row.affinity(0)));
        }
        return numaNode;
    }

    private static void links(HardwareSource source, NodeBuilder builder, TopoMatrix matrix, List<String> gpus) {
        for (int from = 0; from < gpus.size(); from++) {
            for (int to = from + 1; to < gpus.size(); to++) {
                String path = matrix.between(gpus.get(from), gpus.get(to));
                Matcher nvlink = NVLINK.matcher(path);
                if (nvlink.matches()) {
                    int links = Integer.parseInt(nvlink.group(1));
                    builder.link(
                            from,
                            to,
                            "NVLINK",
                            links * LinkSpeeds.ofLinkCount(links).orElseGet(() -> speed(source, builder)));
                } else if (!path.isEmpty() && !path.equals("N/A")) {
                    builder.link(from, to, path, 0);
                }
            }
        }
    }

    private static long speed(HardwareSource source, NodeBuilder builder) {
        OptionalLong known = LinkSpeeds.ofModel(source.model());
        if (known.isEmpty()) {
            builder.note(
                    "the table names no model: NVLinks are assumed to be of generations 2 to 4, 200 Gbit/s each in one "
                            + "direction; those of generation 5 carry twice as much (set it with --model)");
        }
        return known.orElse(LinkSpeeds.NVLINK_2_TO_4);
    }

    /** Groups devices connected only through PCIe switches under one switch. */
    private static void switches(NodeBuilder builder, TopoMatrix matrix, Map<String, String> members) {
        Map<String, String> ports = new HashMap<>();
        matrix.names().forEach(name -> ports.put(name, name));
        for (String name : matrix.names()) {
            for (String other : matrix.names()) {
                String port = ports.getOrDefault(name, name);
                String same = ports.getOrDefault(other, other);
                if (!port.equals(same) && SWITCHED.contains(matrix.between(name, other))) {
                    ports.replaceAll((member, at) -> at.equals(same) ? port : at);
                }
            }
        }
        matrix.names()
                .forEach(name ->
                        builder.attachToSwitch(ports.getOrDefault(name, name), members.getOrDefault(name, name)));
    }

    /** The names of NICs as the ledger has them, by those of their columns. */
    private static Map<String, String> nics(
            NodeBuilder builder, TopoMatrix matrix, List<String> gpus, List<SourceLine> lines) {
        Map<String, String> legend = new HashMap<>();
        for (SourceLine line : lines) {
            Matcher named = LEGEND.matcher(line.text());
            if (named.matches()) {
                legend.put(named.group(1), named.group(2));
            }
        }
        Map<String, String> members = new HashMap<>();
        for (String nic :
                matrix.names().stream().filter(name -> !name.startsWith("GPU")).toList()) {
            String name = legend.getOrDefault(nic, nic);
            members.put(nic, "nic " + name);
            // The tool lists only what has RDMA verbs. Old versions have no legend, and name the columns after the
            // adapters.
            builder.spec()
                    .addNics(Nic.newBuilder()
                            .setName(name)
                            .setRdma(legend.containsKey(nic) || name.startsWith("mlx"))
                            .setNumaNode(numaNodeOfNic(builder, matrix, gpus, nic)));
        }
        return members;
    }

    private static int numaNodeOfNic(NodeBuilder builder, TopoMatrix matrix, List<String> gpus, String nic) {
        for (int gpu = 0; gpu < gpus.size(); gpu++) {
            String path = matrix.between(gpus.get(gpu), nic);
            if (!path.isEmpty() && !path.equals("SYS") && !path.equals("N/A")) {
                return builder.spec().getDevices(gpu).getNumaNode();
            }
        }
        return NodeBuilder.UNKNOWN;
    }
}
