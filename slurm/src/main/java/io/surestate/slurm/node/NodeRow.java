package io.surestate.slurm.node;

import io.surestate.api.v1.JobClass;
import io.surestate.command.cluster.NodeLists;
import java.util.List;

/** Describes a line of sinfo: nodes that agree in all shown fields but the totals, and the partitions of their cluster. */
public record NodeRow(List<NodeLists.Entry> nodes, Partitions partitions) {
    public NodeRow(NodeLists.Entry node, Partitions partitions) {
        this(List.of(node), partitions);
    }

    public NodeLists.Entry first() {
        return nodes.get(0);
    }

    /** Returns the rules of its first partition. */
    JobClass rules() {
        return partitions.rules(first());
    }
}
