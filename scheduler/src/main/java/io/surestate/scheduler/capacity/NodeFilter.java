package io.surestate.scheduler.capacity;

import java.util.List;
import java.util.Set;

/** One constraint on the nodes that a job may use. It filters nodes and explains what it excludes. Immutable. */
public interface NodeFilter {
    /**
     * A line of {@code job explain}.
     *
     * @param requirement what a node must be, such as {@code idle}
     * @param nodes how many nodes are not
     */
    record Exclusion(String requirement, int nodes) {}

    /** The constraint's name in {@code job explain}, which is part of the public interface. */
    String name();

    boolean allows(NodeRow node);

    /** What it excludes on its own, given the cluster's nodes. */
    List<Exclusion> explain(List<NodeRow> nodes);

    /** Its part of the reason of a job that waits. */
    String reason();

    /** The cluster-wide resources that the job may not use either. */
    default Set<String> withheld() {
        return Set.of();
    }
}
