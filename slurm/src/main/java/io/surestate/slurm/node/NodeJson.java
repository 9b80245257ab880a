package io.surestate.slurm.node;

import io.surestate.api.v1.HostReading;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmJson;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;

/** Builds the records of {@code sinfo --json} and {@code scontrol show node --json}, under Slurm's keys. */
public final class NodeJson {
    /** The nodes of one record agree in these fields. */
    public static final List<String> COMMON =
            List.of("PartitionName", "State", "Features", "Gres", "GresUsed", "Reason", "TimeStamp");

    private final NodeRow row;
    private final Columns<NodeRow> columns;
    private final SlurmJson json = new SlurmJson();

    private NodeJson(NodeRow row, Columns<NodeRow> columns) {
        this.row = row;
        this.columns = columns;
    }

    public static SlurmJson of(NodeRow row, Columns<NodeRow> columns) {
        return new NodeJson(row, columns).record();
    }

    /** Returns the record of one node in {@code scontrol show node --json}. */
    public static SlurmJson ofNode(NodeRow row, Columns<NodeRow> columns) {
        return new NodeJson(row, columns).node();
    }

    private SlurmJson node() {
        NodeLists.Entry entry = row.first();
        List.of(
                        "name NodeName",
                        "hostname NodeHostName",
                        "address NodeAddr",
                        "operating_system OS",
                        "version Version",
                        "gres Gres",
                        "tres CfgTRES",
                        "tres_used AllocTRES")
                .forEach(pair -> json.put(pair.split(" ", 2)[0], text(pair.split(" ", 2)[1])));
        List.of(
                        "cpus CPUs",
                        "effective_cpus CPUs",
                        "alloc_cpus CPUAlloc",
                        "sockets Sockets",
                        "cores Cores",
                        "threads Threads",
                        "real_memory Memory",
                        "alloc_memory AllocMem",
                        "weight Weight")
                .forEach(pair -> json.put(
                        pair.split(" ", 2)[0], amounts(pair.split(" ", 2)[1]).getSum()));
        row.reading()
                .ifPresent(host ->
                        json.put("architecture", host.getArchitecture()).put("cpu_load", host.getLoadHundredths()));
        return json.put("state", NodeColumns.flags(row))
                .put(
                        "alloc_idle_cpus",
                        amounts("CPUs").getSum() - amounts("CPUAlloc").getSum())
                .number(
                        "free_mem",
                        amounts("FreeMem").getCount() > 0,
                        amounts("FreeMem").getSum())
                .put("gres_used", text("Gres").isEmpty() ? "" : text("GresUsed"))
                .put("features", Values.list(text("Features")))
                .put("active_features", Values.list(text("Features")))
                .put("partitions", Values.list(text("Partitions")))
                .put("reason", NodeColumns.reason(entry).orElse(""));
    }

    private SlurmJson record() {
        byState("nodes", "NodeAIOT");
        byState("cpus", "CPUsState");
        extremes("cpus", "CPUs");
        extremes("sockets", "Sockets");
        extremes("cores", "Cores");
        extremes("threads", "Threads");
        extremes("memory", "Memory");
        NodeLists.Entry first = row.first();
        LongSummaryStatistics free = amounts("FreeMem");
        IntSummaryStatistics load = row.nodes().stream()
                .flatMap(entry -> row.facts().reading(entry.node()).stream())
                .mapToInt(HostReading::getLoadHundredths)
                .summaryStatistics();
        if (load.getCount() > 0) {
            json.put("cpus/load/minimum", load.getMin()).put("cpus/load/maximum", load.getMax());
        }
        return json.put("node/state", NodeColumns.flags(row))
                .put("nodes/nodes", each("NodeName"))
                .put("nodes/hostnames", each("NodeHost"))
                .put("nodes/addresses", each("NodeAddr"))
                .put("memory/allocated", amounts("AllocMem").getSum())
                .number("memory/free/minimum", free.getCount() > 0, free.getMin())
                .number("memory/free/maximum", free.getCount() > 0, free.getMax())
                .put("features/total", text("Features"))
                .put("features/active", text("Features"))
                .put("gres/total", text("Gres"))
                .put("gres/used", text("Gres").isEmpty() ? "" : text("GresUsed"))
                .put("cluster", row.facts().clusterName())
                .put("reason/description", NodeColumns.reason(first).orElse(""))
                .put("reason/time", first.node().getStatus().getCordon().getSinceMillis() / 1_000)
                .put("partition/name", text("PartitionName"))
                .put("partition/partition/state", List.of(text("Available").toUpperCase(Locale.ROOT)))
                .limit("partition/maximums/time", row.rules().getMaxTimeLimitMillis());
    }

    private void byState(String path, String column) {
        List<String> keys = List.of("allocated", "idle", "other", "total");
        String[] counts = text(column).split("/", -1);
        for (int at = 0; at < keys.size(); at++) {
            json.put(path + "/" + keys.get(at), Long.parseLong(counts[at]));
        }
    }

    private void extremes(String path, String column) {
        json.put(path + "/minimum", amounts(column).getMin())
                .put(path + "/maximum", amounts(column).getMax());
    }

    private LongSummaryStatistics amounts(String column) {
        return each(column).stream()
                .filter(text -> !text.equals("N/A"))
                .mapToLong(Long::parseLong)
                .summaryStatistics();
    }

    private List<String> each(String column) {
        return row.nodes().stream()
                .map(node -> columns.get(column).raw(new NodeRow(node, row.facts())))
                .toList();
    }

    private String text(String column) {
        return columns.get(column).raw(row);
    }
}
