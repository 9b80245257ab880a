package io.surestate.cli.slurm;

import io.surestate.api.DeviceCondition;
import io.surestate.api.HostRanges;
import io.surestate.api.JobClasses;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.cli.input.Values;
import io.surestate.cli.node.NodeLists;
import io.surestate.manifest.dialect.EnumNames;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fields of sinfo and scontrol. A row is a set of nodes that agree in all shown fields but the totals. */
final class NodeColumns {
    private static final Map<String, String> SHORT_STATES =
            Map.of("allocated", "alloc", "mixed", "mix", "drained", "drain", "draining", "drng", "future", "futr");
    private static final Map<String, String> POWER_SUFFIXES =
            Map.of("powered_down", "~", "powering_up", "#", "powering_down", "%");

    private final Columns<List<NodeLists.Entry>> columns = new Columns<>();

    private final ZoneId zone;

    private NodeColumns(ZoneId zone, Partitions partitions) {
        this.zone = zone;
        partition(partitions);
        hardware();
        status();
        totals();
    }

    static Columns<List<NodeLists.Entry>> create(ZoneId zone, Partitions partitions) {
        return new NodeColumns(zone, partitions).columns;
    }

    static boolean isTotal(Columns.Column<?> column) {
        return column.heading().matches("NODELIST|NODES.*|CPUS\\(.*");
    }

    /** Slurm's flag for a node that its pool has not switched on; empty for others. */
    static String power(NodeLists.Entry entry) {
        return switch (entry.node().getStatus().getPoolMember().getPhase()) {
            case POOL_PHASE_OFF -> "powered_down";
            case POOL_PHASE_STARTING -> "powering_up";
            case POOL_PHASE_STOPPING -> "powering_down";
            default -> "";
        };
    }

    private static String powerSuffix(NodeLists.Entry entry) {
        return POWER_SUFFIXES.getOrDefault(power(entry), "");
    }

    static String state(NodeLists.Entry entry) {
        NodeStatus status = entry.node().getStatus();
        boolean used = entry.usage().getAllocations() > 0;
        if (Partitions.isPlaceholder(entry)) {
            return "n/a";
        }
        if (!power(entry).isEmpty()) {
            return status.hasCordon() && !status.getCordon().getPool() ? "drained" : "idle";
        }
        if (status.getState() != NodeState.NODE_STATE_READY) {
            return status.getState() == NodeState.NODE_STATE_PLANNED ? "future" : "down";
        }
        if (status.hasCordon()) {
            return used ? "draining" : "drained";
        }
        if (!used) {
            // Its CPUs still take jobs, so it is not drained.
            return withheldDevices(entry).isPresent() ? "mixed" : "idle";
        }
        return entry.usage().getCpuMillicoresFree() == 0 ? "allocated" : "mixed";
    }

    static String shortState(NodeLists.Entry entry) {
        return SHORT_STATES.getOrDefault(state(entry), state(entry));
    }

    private static boolean isAvailable(NodeLists.Entry entry) {
        return state(entry).matches("idle|mixed|allocated");
    }

    private void add(String keys, String heading, Function<NodeLists.Entry, Object> value) {
        columns.add(keys, heading, nodes -> value.apply(nodes.get(0)));
    }

    private void partition(Partitions partitions) {
        add(
                "P Partition",
                "PARTITION",
                entry -> partitions.rules(entry).getName()
                        + (partitions.rules(entry).getIsDefault() ? "*" : ""));
        add("R PartitionName Partitions", "PARTITION", entry -> String.join(",", partitions.namesOf(entry)));
        add("a Available", "AVAIL", entry -> JobClasses.isClosed(partitions.rules(entry)) ? "drain" : "up");
        add("l Time", "TIMELIMIT", entry -> limit(partitions.rules(entry).getMaxTimeLimitMillis(), "infinite"));
        add(
                "L DefaultTime",
                "DEFAULTTIME",
                entry -> limit(partitions.rules(entry).getDefaultTimeLimitMillis(), "n/a"));
        add("p PriorityTier", "PRIO_TIER", entry -> partitions.rules(entry).getPriority());
    }

    private static String limit(long millis, String absent) {
        return millis == 0 ? absent : SlurmText.shortDuration(millis);
    }

    private void hardware() {
        add("n NodeHost NodeName", "HOSTNAMES", entry -> entry.node().getName());
        add("o NodeAddr", "NODE_ADDR", entry -> entry.node().getSpec().getAddress());
        add("c CPUs CPUTot", "CPUS", NodeColumns::cpus);
        add("X Sockets", "SOCKETS", entry -> entry.node().getSpec().getSockets());
        add("m Memory RealMemory", "MEMORY", entry -> entry.usage().getMemoryBytesTotal() / Values.MEBIBYTE);
        add("G Gres", "GRES", entry -> gres(entry.node()));
        add(
                "f b Features AvailableFeatures",
                "AVAIL_FEATURES",
                entry -> SlurmText.orNull(entry.node().getSpec().getLabelsList().stream()
                        .map(label -> label.getKey() + (label.getValue().isEmpty() ? "" : "=" + label.getValue()))
                        .collect(Collectors.joining(","))));
    }

    private void status() {
        add("T StateLong", "STATE", entry -> state(entry) + powerSuffix(entry));
        add("t StateCompact", "STATE", entry -> shortState(entry) + powerSuffix(entry));
        add(
                "State",
                "STATE",
                entry -> (state(entry) + (power(entry).isEmpty() ? "" : "+" + power(entry))).toUpperCase(Locale.ROOT));
        add("CPUAlloc", "CPU_ALLOC", NodeColumns::usedCpus);
        add("O CPUsLoad", "CPU_LOAD", entry -> "N/A");
        add("e FreeMem", "FREE_MEM", entry -> entry.usage().getMemoryBytesFree() / Values.MEBIBYTE);
        add(
                "AllocMem",
                "ALLOCMEM",
                entry -> (entry.usage().getMemoryBytesTotal() - entry.usage().getMemoryBytesFree()) / Values.MEBIBYTE);
        add(
                "GresUsed",
                "GRES_USED",
                entry -> "gpu:"
                        + (entry.usage().getDevicesTotal() - entry.usage().getDevicesFree()));
        add("E Reason", "REASON", entry -> reason(entry).orElse("none"));
        add(
                "u User",
                "USER",
                entry -> SlurmText.orNull(entry.node().getStatus().getCordon().getPrincipal()));
        add(
                "H TimeStamp",
                "TIMESTAMP",
                entry -> SlurmText.time(entry.node().getStatus().getCordon().getSinceMillis(), zone, "Unknown"));
    }

    private void totals() {
        ToLongFunction<NodeLists.Entry> used =
                entry -> Math.min(1, entry.usage().getAllocations());
        columns.add(
                "N NodeList",
                "NODELIST",
                nodes -> HostRanges.of(
                        nodes.stream().map(entry -> entry.node().getName()).toList()));
        columns.add(
                "D Nodes",
                "NODES",
                nodes -> nodes.stream().mapToLong(NodeColumns::count).sum());
        columns.add("F NodeAIOT", "NODES(A/I/O/T)", nodes -> byState(nodes, used, NodeColumns::count));
        columns.add(
                "A NodeAI",
                "NODES(A/I)",
                nodes -> byState(nodes, used, NodeColumns::count).replaceFirst("(/[0-9]+){2}$", ""));
        columns.add("C CPUsState", "CPUS(A/I/O/T)", nodes -> byState(nodes, NodeColumns::usedCpus, NodeColumns::cpus));
    }

    private static long count(NodeLists.Entry entry) {
        return Partitions.isPlaceholder(entry) ? 0 : 1;
    }

    /** Allocated, idle, other and total. */
    private static String byState(
            List<NodeLists.Entry> nodes,
            ToLongFunction<NodeLists.Entry> used,
            ToLongFunction<NodeLists.Entry> capacity) {
        long total = nodes.stream().mapToLong(capacity).sum();
        long allocated = nodes.stream().mapToLong(used).sum();
        long idle = nodes.stream()
                .filter(NodeColumns::isAvailable)
                .mapToLong(entry -> capacity.applyAsLong(entry) - used.applyAsLong(entry))
                .sum();
        return allocated + "/" + idle + "/" + (total - allocated - idle) + "/" + total;
    }

    /** Why the node, or all of its devices, take no tasks; empty if they do. */
    static Optional<String> reason(NodeLists.Entry entry) {
        NodeStatus status = entry.node().getStatus();
        return isAvailable(entry)
                ? withheldDevices(entry).map(condition -> condition.getName() + ": " + condition.getReason())
                : Optional.of(status.hasCordon() ? status.getCordon().getReason() : status.getReason());
    }

    /** A condition under which no task can use any device of the node. */
    private static Optional<NodeCondition> withheldDevices(NodeLists.Entry entry) {
        List<Device> devices = entry.node().getSpec().getDevicesList();
        return entry.node().getStatus().getConditionsList().stream()
                .filter(condition -> !devices.isEmpty()
                        && DeviceCondition.named(condition.getName())
                                .filter(known ->
                                        devices.stream().allMatch(device -> known.blocks(device.getKind(), false)))
                                .isPresent())
                .findFirst();
    }

    private static long cpus(NodeLists.Entry entry) {
        return SlurmText.cpus(entry.usage().getCpuMillicoresTotal());
    }

    private static long usedCpus(NodeLists.Entry entry) {
        return SlurmText.cpus(
                entry.usage().getCpuMillicoresTotal() - entry.usage().getCpuMillicoresFree());
    }

    private static String gres(Node node) {
        Map<String, Integer> counts = new TreeMap<>();
        node.getSpec()
                .getDevicesList()
                .forEach(device -> counts.merge(
                        EnumNames.shortName(device.getKind().getValueDescriptor()) + type(device), 1, Integer::sum));
        return SlurmText.orNull(counts.entrySet().stream()
                .map(count -> count.getKey().toLowerCase(Locale.ROOT) + ":" + count.getValue())
                .collect(Collectors.joining(",")));
    }

    /** A word that {@code --gres} accepts: the MIG profile, or the model's first word with a digit. */
    private static String type(Device device) {
        return Stream.of((device.getPartition() + " " + device.getModel()).split("[^\\w.]", -1))
                .filter(word -> word.matches(".*[0-9].*"))
                .findFirst()
                .map(word -> ":" + word)
                .orElse("");
    }
}
