package io.surestate.cli.slurm;

import io.surestate.cli.node.NodeLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;

/** The records of {@code sinfo --json}, under Slurm's keys. */
final class NodeJson {
    /** The fields in which the nodes of one record agree. */
    static final List<String> COMMON =
            List.of("PartitionName", "State", "Features", "Gres", "GresUsed", "Reason", "TimeStamp");

    private final List<NodeLists.Entry> nodes;
    private final Columns<List<NodeLists.Entry>> columns;
    private final Partitions partitions;
    private final SlurmJson json = new SlurmJson();

    private NodeJson(List<NodeLists.Entry> nodes, Columns<List<NodeLists.Entry>> columns, Partitions partitions) {
        this.nodes = nodes;
        this.columns = columns;
        this.partitions = partitions;
    }

    static SlurmJson of(List<NodeLists.Entry> nodes, Columns<List<NodeLists.Entry>> columns, Partitions partitions) {
        return new NodeJson(nodes, columns, partitions).record();
    }

    private SlurmJson record() {
        byState("nodes", "NodeAIOT");
        byState("cpus", "CPUsState");
        extremes("cpus", "CPUs");
        extremes("sockets", "Sockets");
        extremes("memory", "Memory");
        NodeLists.Entry first = nodes.get(0);
        return json.put("node/state", states(first))
                .put("nodes/nodes", each("NodeName"))
                .put("nodes/hostnames", each("NodeHost"))
                .put("nodes/addresses", each("NodeAddr"))
                .put("memory/allocated", amounts("AllocMem").getSum())
                .number("memory/free/minimum", amounts("FreeMem").getMin())
                .number("memory/free/maximum", amounts("FreeMem").getMax())
                .put("features/total", text("Features"))
                .put("features/active", text("Features"))
                .put("gres/total", text("Gres"))
                .put("gres/used", text("Gres").isEmpty() ? "" : text("GresUsed"))
                .put("cluster", SlurmConfig.CLUSTER_NAME)
                .put("reason/description", NodeColumns.reason(first).orElse(""))
                .put("reason/time", first.node().getStatus().getCordon().getSinceMillis() / 1_000)
                .put("partition/name", text("PartitionName"))
                .put("partition/partition/state", List.of("UP"))
                .limit("partition/maximums/time", partitions.rules(first).getMaxTimeLimitMillis());
    }

    /** A base state, and then flags. */
    private static List<String> states(NodeLists.Entry node) {
        List<String> states = new ArrayList<>(
                switch (NodeColumns.state(node)) {
                    case "drained" -> List.of("IDLE", "DRAIN");
                    case "draining" ->
                        List.of(node.usage().getCpuMillicoresFree() == 0 ? "ALLOCATED" : "MIXED", "DRAIN");
                    default -> List.of(NodeColumns.state(node).toUpperCase(Locale.ROOT));
                });
        if (!NodeColumns.power(node).isEmpty()) {
            states.add(NodeColumns.power(node).toUpperCase(Locale.ROOT));
        }
        return states;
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
        return each(column).stream().mapToLong(Long::parseLong).summaryStatistics();
    }

    private List<String> each(String column) {
        return nodes.stream()
                .map(node -> columns.get(column).raw(List.of(node)))
                .toList();
    }

    private String text(String column) {
        return columns.get(column).raw(nodes);
    }
}
