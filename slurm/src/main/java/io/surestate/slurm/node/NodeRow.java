package io.surestate.slurm.node;

import io.surestate.api.v1.HostReading;
import io.surestate.api.v1.JobClass;
import io.surestate.command.cluster.NodeLists;
import java.util.List;
import java.util.Optional;

/** Describes a line of sinfo: nodes that agree in all shown fields but the totals, and facts of their cluster. */
public record NodeRow(List<NodeLists.Entry> nodes, NodeFacts facts) {
    public NodeRow(NodeLists.Entry node, NodeFacts facts) {
        this(List.of(node), facts);
    }

    Partitions partitions() {
        return facts.partitions();
    }

    Optional<HostReading> reading() {
        return facts.reading(first().node());
    }

    boolean isReserved() {
        return facts.isReserved(first());
    }

    boolean isPlanned() {
        return facts.isPlanned(first());
    }

    public NodeLists.Entry first() {
        return nodes.get(0);
    }

    /** Returns the rules of its first partition. */
    JobClass rules() {
        return partitions().rules(first());
    }
}
