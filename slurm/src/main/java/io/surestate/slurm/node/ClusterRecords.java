package io.surestate.slurm.node;

import io.surestate.api.HostRanges;
import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.node.DomainNames;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.Recurrence;
import io.surestate.command.CliException;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.SlurmTimes;
import io.surestate.slurm.format.Tres;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the records of {@code scontrol show} for nodes, partitions, reservations and the topology, each as its lines. Pure. */
public final class ClusterRecords {
    private static final List<String> NODE = List.of(
            "NodeName Arch CoresPerSocket",
            "CPUAlloc CPUEfctv CPUTot CPULoad",
            "AvailableFeatures",
            "ActiveFeatures",
            "Gres",
            "NodeAddr NodeHostName Version",
            "OS",
            "RealMemory AllocMem FreeMem Sockets",
            "State ThreadsPerCore TmpDisk Weight",
            "Partitions",
            "SlurmdStartTime",
            "CfgTRES",
            "AllocTRES",
            "Reason");

    private ClusterRecords() {}

    public static List<List<String>> nodes(NodeFacts facts, List<NodeLists.Entry> nodes, SlurmTimes times) {
        Columns<NodeRow> columns = NodeColumns.create(times);
        return nodes.stream()
                .map(node -> new NodeRow(node, facts))
                .map(row -> NODE.stream()
                        .map(keys -> Stream.of(keys.split(" ", -1))
                                .filter(key ->
                                        !key.equals("Arch") || row.reading().isPresent())
                                .map(key -> key + "=" + columns.get(key).text(row))
                                .collect(Collectors.joining(" ")))
                        .toList())
                .toList();
    }

    /**
     * Returns the records of the partitions.
     *
     * @param named is empty for all partitions
     */
    public static List<List<String>> partitions(Partitions partitions, List<NodeLists.Entry> nodes, String named) {
        return partitions(partitions, nodes, named, ClusterRecords::partition);
    }

    static <T> List<T> partitions(
            Partitions partitions,
            List<NodeLists.Entry> nodes,
            String named,
            BiFunction<JobClass, List<NodeLists.Entry>, T> describe) {
        Map<String, List<NodeLists.Entry>> members = new TreeMap<>();
        partitions.classes().values().stream()
                .filter(one -> !one.getQos())
                .forEach(one -> members.put(one.getName(), new ArrayList<>()));
        nodes.forEach(entry -> partitions
                .namesOf(entry)
                .forEach(name -> members.computeIfAbsent(name, absent -> new ArrayList<>())
                        .add(entry)));
        List<T> records = new ArrayList<>();
        if (!partitions.areClasses()) {
            members.remove(Partitions.ALL);
            if (!members.containsKey(named)) {
                records.add(describe.apply(partitions.rules(Partitions.ALL), nodes));
            }
        } else if (!named.isEmpty() && !members.containsKey(named)) {
            throw CliException.refused("NOT_FOUND: Partition " + Names.shown(named) + " not found");
        }
        members.forEach((name, inside) -> {
            if (named.isEmpty() || named.equals(name)) {
                records.add(describe.apply(partitions.rules(name), inside));
            }
        });
        return records;
    }

    private static List<String> partition(JobClass rules, List<NodeLists.Entry> nodes) {
        Tres all = nodes.stream().map(NodeTres::configured).reduce(Tres.NONE, Tres::plus);
        int mostNodes = rules.getMaxJob().getNodes();
        long memoryPerCpu = rules.getDefaultMemoryPerCpuBytes() / Values.MEBIBYTE;
        return List.of(
                "PartitionName=" + rules.getName(),
                "Default=" + (rules.getIsDefault() ? "YES" : "NO") + " MaxTime="
                        + time(rules.getMaxTimeLimitMillis(), "UNLIMITED"),
                "Nodes="
                        + SlurmText.orNull(
                                hosts(nodes.stream().map(entry -> entry.node().getName()))),
                "State=" + (JobClasses.isClosed(rules) ? "DRAIN" : "UP") + " TotalCPUs=" + all.cpus() + " TotalNodes="
                        + nodes.size(),
                access(rules),
                "DefaultTime=" + time(rules.getDefaultTimeLimitMillis(), "NONE") + " MinNodes="
                        + rules.getMinJob().getNodes() + " MaxNodes=" + (mostNodes == 0 ? "UNLIMITED" : mostNodes)
                        + " DefMemPerCPU=" + (memoryPerCpu == 0 ? "UNLIMITED" : memoryPerCpu),
                "AllocNodes=ALL QoS=N/A ExclusiveUser=NO Hidden=NO LLN=NO MaxCPUsPerNode=UNLIMITED MaxMemPerNode=UNLIMITED",
                "PriorityJobFactor=1 RootOnly=NO ReqResv=NO OverSubscribe="
                        + (rules.getExclusive() ? "EXCLUSIVE" : "NO") + " OverTimeLimit=NONE",
                "PriorityTier=" + rules.getPriority() + " PreemptMode="
                        + (rules.getPreemptedByCount() > 0 ? "REQUEUE" : "OFF"),
                "TRES=" + all.text(SlurmText::size, OptionalLong.of(nodes.size()), true));
    }

    private static String access(JobClass rules) {
        List<String> allowed = rules.getAllow().getTenantsList();
        List<String> denied = rules.getDeny().getTenantsList();
        boolean open = allowed.isEmpty() && rules.getAllow().getUsersCount() == 0;
        return "AllowGroups=ALL AllowAccounts=" + (open ? "ALL" : SlurmText.orNull(String.join(",", allowed)))
                + (denied.isEmpty() ? "" : " DenyAccounts=" + String.join(",", denied)) + " AllowQos="
                + (rules.getAllowQosCount() == 0
                        ? "ALL"
                        : rules.getAllowQosList().stream()
                                .map(JobClasses::slurmName)
                                .collect(Collectors.joining(",")));
    }

    static long sum(List<NodeLists.Entry> nodes, ToLongFunction<NodeUsage> amount) {
        return nodes.stream().map(NodeLists.Entry::usage).mapToLong(amount).sum();
    }

    private static String time(long millis, String absent) {
        return millis == 0 ? absent : SlurmText.duration(millis);
    }

    static String hosts(Stream<String> names) {
        return HostRanges.of(
                names.distinct().sorted(Comparator.comparing(Columns::sortable)).toList());
    }

    /** Returns the record of a reservation, with its present or next window. */
    public static List<String> reservation(AdvanceReservation one, SlurmTimes times, long nowMillis) {
        long start = startMillis(one);
        long end = start + one.getDurationMillis();
        List<String> flags = new ArrayList<>(one.getTenantsCount() == 0 ? List.of("MAINT") : List.of());
        if (one.getRepeat() != Recurrence.RECURRENCE_UNSPECIFIED) {
            flags.add(one.getRepeat().name().replace("RECURRENCE_", ""));
        }
        flags.add("SPEC_NODES");
        return List.of(
                "ReservationName=" + one.getName() + " StartTime=" + times.at(start, "Unknown")
                        + " EndTime=" + times.at(end, "Unknown") + " Duration="
                        + SlurmText.duration(one.getDurationMillis()),
                "Nodes=" + hosts(one.getNodesList().stream()) + " NodeCnt=" + one.getNodesCount()
                        + " PartitionName=(null) Flags=" + String.join(",", flags),
                "Users=(null) Accounts=" + SlurmText.orNull(String.join(",", one.getTenantsList())) + " State="
                        + state(one, nowMillis));
    }

    static long startMillis(AdvanceReservation one) {
        return one.getNextStartMillis() == 0 ? one.getStartMillis() : one.getNextStartMillis();
    }

    private static String state(AdvanceReservation one, long nowMillis) {
        return isActive(one, nowMillis) ? "ACTIVE" : "INACTIVE";
    }

    static boolean isActive(AdvanceReservation one, long nowMillis) {
        long since = nowMillis - startMillis(one);
        return since >= 0 && since < one.getDurationMillis();
    }

    /** Returns the lines of {@code sinfo --reservation}, with their heading. */
    public static List<String> reservationTable(List<AdvanceReservation> all, SlurmTimes times, long nowMillis) {
        int width = all.stream().mapToInt(one -> one.getName().length()).reduce("RESV_NAME".length(), Math::max);
        String format = "%-" + width + "s  %8s  %19s  %19s  %11s  %s";
        List<String> lines = new ArrayList<>(List.of(String.format(
                Locale.ROOT, format, "RESV_NAME", "STATE", "START_TIME", "END_TIME", "DURATION", "NODELIST")));
        all.forEach(one -> lines.add(String.format(
                Locale.ROOT,
                format,
                one.getName(),
                state(one, nowMillis),
                times.at(startMillis(one), "Unknown"),
                times.at(startMillis(one) + one.getDurationMillis(), "Unknown"),
                SlurmText.duration(one.getDurationMillis()),
                hosts(one.getNodesList().stream()))));
        return lines;
    }

    /**
     * Returns a line for each topology domain, as a switch. Level 0 is next to the nodes.
     *
     * @param named is a domain or a node, or empty for all
     */
    public static List<String> topology(List<NodeLists.Entry> nodes, String named) {
        ShortNames names =
                new DomainNames(nodes.stream().map(NodeLists.Entry::node).toList()).shortNames();
        Map<List<Domain>, Switch> switches = new LinkedHashMap<>();
        for (NodeLists.Entry entry : nodes) {
            List<Domain> path = entry.node().getSpec().getDomainsList();
            for (int depth = 1; depth <= path.size(); depth++) {
                int level = path.size() - depth;
                String name = path.get(depth - 1).getName();
                Switch one = switches.computeIfAbsent(
                        path.subList(0, depth), absent -> new Switch(name, level, new TreeSet<>(), new TreeSet<>()));
                one.nodes().add(entry.node().getName());
                if (level > 0) {
                    one.children().add(path.get(depth).getName());
                }
            }
        }
        return switches.values().stream()
                .filter(one -> named.isEmpty()
                        || one.name().equals(named)
                        || names.in(one.name()).equals(named)
                        || one.nodes().contains(named))
                .sorted(Comparator.comparingInt(Switch::level).thenComparing(one -> Columns.sortable(one.name())))
                .map(one -> "SwitchName=" + one.name() + " Level=" + one.level() + " LinkSpeed=1 Nodes="
                        + hosts(one.nodes().stream())
                        + (one.children().isEmpty() ? "" : " Switches=" + hosts(one.children().stream())))
                .toList();
    }

    private record Switch(String name, int level, Set<String> nodes, Set<String> children) {}
}
