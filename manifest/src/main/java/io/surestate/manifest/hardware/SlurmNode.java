package io.surestate.manifest.hardware;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceKind;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts a {@code NodeName=} line to hardware. Cores carry Slurm's own numbers, socket by socket; the file names no
 * NUMA nodes, so each socket is one.
 */
final class SlurmNode {
    /** The keys that are read. */
    static final Set<String> KEYS = Set.of(
            "nodename",
            "realmemory",
            "gres",
            "corespersocket",
            "threadspercore",
            "boards",
            "sockets",
            "socketsperboard",
            "cpus",
            "procs");

    private static final Pattern GRES = Pattern.compile(
            "([A-Za-z0-9._-]+)(?::(?![0-9]+[KMGT]?(?:\\(|$))([A-Za-z0-9._-]+))?(?::([0-9]{1,12})([KMGT]?))?(?:\\(S:([0-9,-]+)\\))?");
    private static final Pattern SPLIT = Pattern.compile(",(?![^()]{0,256}+\\))");

    private final HardwareSource source;
    private final SlurmLine line;
    private final Map<String, String> defaults;

    /** @param defaults the values of preceding {@code NodeName=DEFAULT} lines */
    SlurmNode(SlurmLine line, Map<String, String> defaults) {
        this.source = line.source();
        this.line = line;
        this.defaults = Map.copyOf(defaults);
    }

    private String value(String key) {
        return line.values().getOrDefault(key, defaults.getOrDefault(key, ""));
    }

    private int number(String key, int otherwise, int max) {
        String text = value(key);
        return text.isEmpty() ? otherwise : Amounts.whole(source, line.number(), key, text, max);
    }

    /** Returns the node without name and topology domains. */
    Hardware read() {
        NodeBuilder builder = new NodeBuilder(source);
        cores(builder);
        String memory = value("realmemory");
        if (!memory.isEmpty()) {
            builder.spec().setMemoryBytes(Amounts.bytes(source, line.number(), "RealMemory", memory, 20));
        }
        TreeMap<String, Long> consumables = new TreeMap<>();
        String gres = value("gres");
        if (!gres.isEmpty()) {
            for (String one : SPLIT.split(gres, -1)) {
                gres(builder, one, consumables);
            }
        }
        consumables.forEach((name, amount) -> builder.spec()
                .addCountables(Countable.newBuilder().setName("gres/" + name).setAmount(amount)));
        return builder.build();
    }

    private void cores(NodeBuilder builder) {
        int max = NodeLimits.CORES_PER_NODE_MAX;
        int perSocket = number("corespersocket", 1, max);
        int threads = number("threadspercore", 1, max);
        int boards = Math.max(1, number("boards", 1, max));
        int sockets = number("sockets", boards * number("socketsperboard", 0, max), max);
        long whole = (long) Math.max(1, sockets) * perSocket * threads;
        int cpus = number("cpus", number("procs", (int) Math.min(whole, max + 1L), max), max);
        if (cpus > max || (sockets > 0 && cpus > whole)) {
            throw source.at(
                    line.number(),
                    "CPUs",
                    Integer.toString(cpus),
                    "at most " + Math.min(max, whole) + ", Sockets x CoresPerSocket x ThreadsPerCore");
        }
        int numaNodes = Math.max(1, Math.min(sockets, Math.max(1, cpus)));
        for (int numaNode = 0; numaNode < numaNodes; numaNode++) {
            BitSet cores = new BitSet();
            cores.set(numaNode * cpus / numaNodes, (numaNode + 1) * cpus / numaNodes);
            builder.cores(numaNode, cores);
            if (sockets > 0) {
                builder.numaNode(numaNode).setSocket(numaNode);
            }
        }
        builder.spec().setSockets(sockets);
        builder.note("Slurm numbers cores by itself and names no NUMA nodes: each socket is treated as one");
    }

    private void gres(NodeBuilder builder, String text, Map<String, Long> consumables) {
        if (text.contains(":no_consume")) {
            builder.note("gres " + text + " is not counted: skipped");
            return;
        }
        Matcher gres = GRES.matcher(text);
        if (!gres.matches()) {
            throw source.at(line.number(), "Gres", text, "name:type:count such as gpu:h100:8");
        }
        String type = gres.group(2) == null ? "" : gres.group(2);
        long count = count(text, gres);
        if (gres.group(1).equals("gpu")) {
            if (count > NodeLimits.DEVICES_PER_NODE_MAX) {
                throw source.at(line.number(), "Gres", text, "at most " + NodeLimits.DEVICES_PER_NODE_MAX + " devices");
            }
            int numaNode = gres.group(5) != null && gres.group(5).matches("[0-9]{1,4}")
                    ? Integer.parseInt(gres.group(5))
                    : NodeBuilder.UNKNOWN;
            for (long i = 0; i < count; i++) {
                builder.device()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setModel(type.isEmpty() ? source.model() : type)
                        .setNumaNode(numaNode);
            }
        } else {
            consumables.merge(type.isEmpty() ? gres.group(1) : gres.group(1) + "/" + type, count, Long::sum);
        }
    }

    private long count(String text, Matcher gres) {
        if (gres.group(3) == null) {
            return 1;
        }
        int shift = 10 * List.of("", "K", "M", "G", "T").indexOf(gres.group(4));
        long count = Long.parseLong(gres.group(3));
        if (count > LedgerLimits.CONSUMABLE_AMOUNT_MAX >> shift) {
            throw source.at(line.number(), "Gres", text, "an amount of at most 2^53");
        }
        return count << shift;
    }
}
