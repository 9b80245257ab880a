package io.surestate.slurm.node;

import io.surestate.api.DeviceCondition;
import io.surestate.api.HostRanges;
import io.surestate.api.JobClasses;
import io.surestate.api.node.ClosureText;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.HostReading;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodeUsage;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.input.Values;
import io.surestate.slurm.batch.TemporaryDisk;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.DeviceNames;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.SlurmTimes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Defines the fields of sinfo and scontrol. */
public final class NodeColumns {
    private static final Map<String, String> SHORT_STATES =
            Map.of("allocated", "alloc", "mixed", "mix", "drained", "drain", "draining", "drng", "future", "futr");
    private static final Set<String> AVAILABLE_STATES = Set.of("idle", "mixed", "allocated");
    private static final Map<String, String> POWER_SUFFIXES =
            Map.of("powered_down", "~", "powering_up", "#", "powering_down", "%");

    private final Columns<NodeRow> columns = new Columns<>();

    private final SlurmTimes times;

    private NodeColumns(SlurmTimes times) {
        this.times = times;
        partition();
        hardware();
        status();
        totals();
    }

    public static Columns<NodeRow> create(SlurmTimes times) {
        return new NodeColumns(times).columns;
    }

    public static boolean isTotal(Columns.Column<?> column) {
        return column.heading().matches("NODELIST|NODES.*|CPUS\\(.*");
    }

    /** Returns Slurm's flag for a node that its pool has not switched on, or an empty string for others. */
    public static String power(NodeLists.Entry entry) {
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

    public static String state(NodeLists.Entry entry) {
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

    public static String shortState(NodeLists.Entry entry) {
        String state = state(entry);
        return SHORT_STATES.getOrDefault(state, state);
    }

    /** Returns a base state, and then flags. */
    static List<String> flags(NodeRow row) {
        NodeLists.Entry node = row.first();
        List<String> states = new ArrayList<>(
                switch (state(node)) {
                    case "drained" -> List.of("IDLE", "DRAIN");
                    case "draining" ->
                        List.of(node.usage().getCpuMillicoresFree() == 0 ? "ALLOCATED" : "MIXED", "DRAIN");
                    default -> List.of(state(node).toUpperCase(Locale.ROOT));
                });
        states.addAll(furtherFlags(row));
        return states;
    }

    private static List<String> furtherFlags(NodeRow row) {
        List<String> flags = new ArrayList<>(row.isReserved() ? List.of("RESERVED") : List.of());
        if (row.isPlanned()) {
            flags.add("PLANNED");
        }
        if (!power(row.first()).isEmpty()) {
            flags.add(power(row.first()).toUpperCase(Locale.ROOT));
        }
        return flags;
    }

    private static boolean isAvailable(NodeLists.Entry entry) {
        return AVAILABLE_STATES.contains(state(entry));
    }

    private void add(String keys, String heading, Function<NodeLists.Entry, Object> value) {
        columns.add(keys, heading, row -> value.apply(row.first()));
    }

    private void partition() {
        ofPartition("P Partition", "PARTITION", rules -> rules.getName() + (rules.getIsDefault() ? "*" : ""));
        columns.add(
                "R PartitionName Partitions",
                "PARTITION",
                row -> String.join(",", row.partitions().namesOf(row.first())));
        ofPartition("a Available", "AVAIL", rules -> JobClasses.isClosed(rules) ? "drain" : "up");
        ofPartition("l Time", "TIMELIMIT", rules -> limit(rules.getMaxTimeLimitMillis(), "infinite"));
        ofPartition("L DefaultTime", "DEFAULTTIME", rules -> limit(rules.getDefaultTimeLimitMillis(), "n/a"));
        ofPartition("p PriorityTier Priority", "PRIO_TIER", JobClass::getPriority);
        ofPartition("s Size", "JOB_SIZE", NodeColumns::jobSize);
        ofPartition("M PreemptMode", "PREEMPT_MODE", rules -> rules.getPreemptedByCount() > 0 ? "REQUEUE" : "OFF");
        ofPartition("I PriorityJobFactor", "PRIO_JOB_FACTOR", rules -> 1);
        ofPartition("r Root", "ROOT", rules -> "no");
        ofPartition("h OverSubscribe", "OVERSUBSCRIBE", rules -> rules.getExclusive() ? "EXCLUSIVE" : "NO");
        ofPartition("g Groups", "GROUPS", rules -> "all");
        ofPartition("S AllocNodes", "ALLOCNODES", rules -> "all");
        ofPartition("B MaxCPUsPerNode", "MAX_CPUS_PER_NODE", rules -> "UNLIMITED");
    }

    private void ofPartition(String keys, String heading, Function<JobClass, Object> value) {
        columns.add(keys, heading, row -> value.apply(row.rules()));
    }

    private static String jobSize(JobClass rules) {
        int least = Math.max(1, rules.getMinJob().getNodes());
        int most = rules.getMaxJob().getNodes();
        return least == most ? Integer.toString(most) : least + "-" + (most == 0 ? "infinite" : most);
    }

    private static String limit(long millis, String absent) {
        return millis == 0 ? absent : SlurmText.shortDuration(millis);
    }

    private void hardware() {
        add("n NodeHost NodeName", "HOSTNAMES", entry -> entry.node().getName());
        add("o NodeAddr", "NODE_ADDR", entry -> entry.node().getSpec().getAddress());
        add("c CPUs CPUTot", "CPUS", NodeColumns::cpus);
        add("CPUEfctv", "CPUS", NodeColumns::cpus);
        // Each CPU is allocated by itself, so it counts as a core even if it is a hardware thread.
        add("X Sockets", "SOCKETS", NodeColumns::sockets);
        add("Y Cores CoresPerSocket", "CORES", NodeColumns::coresPerSocket);
        add("Z Threads ThreadsPerCore", "THREADS", entry -> 1);
        add("z SocketCoreThread", "S:C:T", entry -> sockets(entry) + ":" + coresPerSocket(entry) + ":1");
        columns.add(
                "d Disk TmpDisk",
                "TMP_DISK",
                row -> TemporaryDisk.largestBytes(row.first().node().getSpec()) / Values.MEBIBYTE);
        add("w Weight", "WEIGHT", entry -> 1);
        add(
                "NodeHostName",
                "HOSTNAMES",
                entry -> SlurmText.orNull(entry.node().getSpec().getHostname()));
        add("OS", "OS", entry -> SlurmText.orNull(entry.node().getSpec().getOs()));
        add(
                "v Version",
                "VERSION",
                entry -> SlurmText.orNull(entry.node().getStatus().getAgentVersion()));
        columns.add("V Cluster", "CLUSTER", row -> row.facts().clusterName());
        columns.add(
                "Arch",
                "ARCH",
                row -> row.reading().map(HostReading::getArchitecture).orElse("N/A"));
        add("Comment", "COMMENT", entry -> "(null)");
        add("Extra", "EXTRA", entry -> "(null)");
        columns.add("CfgTRES", "TRES", NodeColumns::configuredTres);
        add("m Memory RealMemory", "MEMORY", entry -> entry.usage().getMemoryBytesTotal() / Values.MEBIBYTE);
        add("G Gres", "GRES", entry -> gres(entry.node()));
        add("f Features AvailableFeatures", "AVAIL_FEATURES", NodeColumns::features);
        add("b features_act ActiveFeatures", "ACTIVE_FEATURES", NodeColumns::features);
    }

    private static String features(NodeLists.Entry entry) {
        return SlurmText.orNull(entry.node().getSpec().getLabelsList().stream()
                .map(label -> label.getKey() + (label.getValue().isEmpty() ? "" : "=" + label.getValue()))
                .collect(Collectors.joining(",")));
    }

    /** Returns the number of sockets, or 1 if the CPUs that the node offers do not divide evenly among them. */
    private static long sockets(NodeLists.Entry entry) {
        int sockets = entry.node().getSpec().getSockets();
        return sockets > 0 && cpus(entry) % sockets == 0 ? sockets : 1;
    }

    private static long coresPerSocket(NodeLists.Entry entry) {
        return cpus(entry) / sockets(entry);
    }

    private static String configuredTres(NodeRow row) {
        return NodeTres.configured(row.first()).text(SlurmText::size, OptionalLong.empty(), true);
    }

    private static String allocatedTres(NodeRow row) {
        return row.first().usage().getAllocations() == 0
                ? ""
                : NodeTres.allocated(row.first()).text(SlurmText::size, OptionalLong.empty(), false);
    }

    private void status() {
        columns.add(
                "T StateLong",
                "STATE",
                row -> (row.isReserved() ? "reserved" : row.isPlanned() ? "planned" : state(row.first()))
                        + powerSuffix(row.first()));
        columns.add(
                "t StateCompact",
                "STATE",
                row -> (row.isReserved() ? "resv" : row.isPlanned() ? "plnd" : shortState(row.first()))
                        + powerSuffix(row.first()));
        columns.add(
                "State",
                "STATE",
                row -> state(row.first()).toUpperCase(Locale.ROOT)
                        + furtherFlags(row).stream().map(flag -> "+" + flag).collect(Collectors.joining()));
        add("CPUAlloc", "CPU_ALLOC", NodeColumns::usedCpus);
        columns.add(
                "StateComplete",
                "STATECOMPLETE",
                row -> String.join("+", flags(row)).toLowerCase(Locale.ROOT));
        columns.add("AllocTRES", "TRES", NodeColumns::allocatedTres);
        add(
                "SlurmdStartTime",
                "START_TIME",
                entry -> times.at(entry.node().getStatus().getRegisteredMillis(), "None"));
        columns.add(
                "O CPUsLoad CPULoad",
                "CPU_LOAD",
                row -> row.reading()
                        .map(host ->
                                BigDecimal.valueOf(host.getLoadHundredths(), 2).toString())
                        .orElse("N/A"));
        columns.add("e FreeMem", "FREE_MEM", NodeColumns::freeMemory);
        add(
                "AllocMem",
                "ALLOCMEM",
                entry -> (entry.usage().getMemoryBytesTotal() - entry.usage().getMemoryBytesFree()) / Values.MEBIBYTE);
        columns.add("GresUsed", "GRES_USED", NodeColumns::usedGres);
        add("E Reason", "REASON", entry -> reason(entry).orElse("none"));
        add(
                "u U User UserLong",
                "USER",
                entry -> SlurmText.orNull(entry.node().getStatus().getCordon().getPrincipal()));
        add(
                "H TimeStamp",
                "TIMESTAMP",
                entry -> times.at(entry.node().getStatus().getCordon().getSinceMillis(), "Unknown"));
    }

    private static String freeMemory(NodeRow row) {
        return row.reading()
                .map(host -> Long.toString(host.getMemoryFreeBytes() / Values.MEBIBYTE))
                .orElse("N/A");
    }

    /** A node's usage does not tell its models apart, so only a node with one has it named. */
    private static String usedGres(NodeRow row) {
        String all = gres(row.first().node());
        boolean named = all.matches("[^,]+:[0-9]+");
        NodeUsage usage = row.first().usage();
        if (named) {
            return all.replaceFirst("[0-9]+$", "") + (usage.getDevicesTotal() - usage.getDevicesFree());
        }
        String used = NodeTres.allocated(row.first()).gres("%s:%d");
        DeviceKind firstKind = NodeTres.configured(row.first()).devices().keySet().stream()
                .findFirst()
                .orElse(DeviceKind.DEVICE_KIND_GPU);
        return used.isEmpty() ? DeviceNames.of(firstKind) + ":0" : used;
    }

    private void totals() {
        ToLongFunction<NodeLists.Entry> used =
                entry -> Math.min(1, entry.usage().getAllocations());
        columns.add(
                "N NodeList",
                "NODELIST",
                row -> HostRanges.of(row.nodes().stream()
                        .map(entry -> entry.node().getName())
                        .toList()));
        columns.add(
                "D Nodes",
                "NODES",
                row -> row.nodes().stream().mapToLong(NodeColumns::count).sum());
        columns.add("F NodeAIOT", "NODES(A/I/O/T)", row -> byState(row.nodes(), used, NodeColumns::count));
        columns.add(
                "A NodeAI",
                "NODES(A/I)",
                row -> byState(row.nodes(), used, NodeColumns::count).replaceFirst("(/[0-9]+){2}$", ""));
        columns.add(
                "C CPUsState", "CPUS(A/I/O/T)", row -> byState(row.nodes(), NodeColumns::usedCpus, NodeColumns::cpus));
    }

    private static long count(NodeLists.Entry entry) {
        return Partitions.isPlaceholder(entry) ? 0 : 1;
    }

    /** Returns the allocated, idle, other and total amounts. */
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

    /** Returns why the node, or all of its devices, take no tasks, or empty if they do. */
    public static Optional<String> reason(NodeLists.Entry entry) {
        NodeStatus status = entry.node().getStatus();
        return isAvailable(entry)
                ? withheldDevices(entry)
                : Optional.of(status.hasCordon() ? ClosureText.reasons(status) : status.getReason());
    }

    /** Returns why no task can use any device of the node. */
    private static Optional<String> withheldDevices(NodeLists.Entry entry) {
        return blockingCondition(entry)
                .map(condition -> condition.getName() + ": " + condition.getReason())
                .or(() -> entry.node().getStatus().getQuarantinedList().stream()
                        .findFirst()
                        .filter(any -> entry.usage().getDevicesQuarantined()
                                >= entry.usage().getDevicesTotal())
                        .map(first -> "quarantined: " + first.getReason()));
    }

    private static Optional<NodeCondition> blockingCondition(NodeLists.Entry entry) {
        if (entry.node().getStatus().getConditionsCount() == 0) {
            return Optional.empty();
        }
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
        node.getSpec().getDevicesList().forEach(device -> counts.merge(DeviceNames.of(device), 1, Integer::sum));
        return SlurmText.orNull(counts.entrySet().stream()
                .map(count -> count.getKey() + ":" + count.getValue())
                .collect(Collectors.joining(",")));
    }
}
