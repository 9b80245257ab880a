package io.surestate.cli.slurm;

import io.surestate.api.v1.JobClass;
import io.surestate.cli.node.NodeLists;
import java.util.List;

/** A line of sinfo: nodes that agree in all shown fields but the totals, and the partitions of their cluster. */
record NodeRow(List<NodeLists.Entry> nodes, Partitions partitions) {
    NodeRow(NodeLists.Entry node, Partitions partitions) {
        this(List.of(node), partitions);
    }

    NodeLists.Entry first() {
        return nodes.get(0);
    }

    /** Of its first partition. */
    JobClass rules() {
        return partitions.rules(first());
    }
}
