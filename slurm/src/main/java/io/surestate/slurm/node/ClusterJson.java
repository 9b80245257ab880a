package io.surestate.slurm.node;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.NodeUsage;
import io.surestate.command.cluster.NodeLists;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.format.SlurmText;
import java.util.List;

/** Builds the records of {@code scontrol --json} for partitions and reservations, with the fields that have a counterpart. Pure. */
public final class ClusterJson {
    private ClusterJson() {}

    /** Describes the named partition, or all for an empty name. */
    public static List<SlurmJson> partitions(Partitions partitions, List<NodeLists.Entry> nodes, String named) {
        return ClusterRecords.partitions(partitions, nodes, named, ClusterJson::partition);
    }

    private static SlurmJson partition(JobClass rules, List<NodeLists.Entry> nodes) {
        int mostNodes = rules.getMaxJob().getNodes();
        return new SlurmJson()
                .put("name", rules.getName())
                .put(
                        "nodes/configured",
                        ClusterRecords.hosts(
                                nodes.stream().map(entry -> entry.node().getName())))
                .put("nodes/total", nodes.size())
                .put("cpus/total", SlurmText.cpus(ClusterRecords.sum(nodes, NodeUsage::getCpuMillicoresTotal)))
                .limit("defaults/time", rules.getDefaultTimeLimitMillis())
                .put("defaults/time/infinite", false)
                .limit("maximums/time", rules.getMaxTimeLimitMillis())
                .number("maximums/nodes", mostNodes != 0, mostNodes)
                .put("maximums/nodes/infinite", mostNodes == 0)
                .put("minimums/nodes", rules.getMinJob().getNodes())
                .put("priority/tier", rules.getPriority())
                .put("partition/state", List.of(JobClasses.isClosed(rules) ? "DRAIN" : "UP"));
    }

    /** Describes a reservation, with its present or next window. */
    public static SlurmJson reservation(AdvanceReservation one) {
        long start = ClusterRecords.startMillis(one);
        return new SlurmJson()
                .put("name", one.getName())
                .number("start_time", start / 1_000)
                .number("end_time", (start + one.getDurationMillis()) / 1_000)
                .put("node_list", ClusterRecords.hosts(one.getNodesList().stream()))
                .put("node_count", one.getNodesCount())
                .put("accounts", String.join(",", one.getTenantsList()));
    }
}
