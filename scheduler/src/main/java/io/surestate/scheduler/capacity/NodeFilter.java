package io.surestate.scheduler.capacity;

import java.util.List;
import java.util.Set;

/** One constraint on the nodes that a job may use. It filters nodes and explains what it excludes. Immutable. */
public interface NodeFilter {
    /**
     * A line of {@code job explain}.
     *
     * @param requirement what a node must be, such as {@code idle}
     * @param nodes how many nodes fail the requirement
     */
    record Exclusion(String requirement, int nodes) {}

    /** Returns the constraint's name in {@code job explain}, which is part of the public interface. */
    String name();

    boolean allows(NodeRow node);

    /** Returns what this filter alone excludes of the cluster's nodes. */
    List<Exclusion> explain(List<NodeRow> nodes);

    /** Returns this filter's part of the reason why a job waits. */
    String reason();

    /** Returns the cluster-wide resources that the filter also denies to the job. */
    default Set<String> withheld() {
        return Set.of();
    }
}
