package io.surestate.scheduler.capacity;

import io.surestate.api.v1.TaskGroup;
import java.util.List;

/**
 * A node filter that a task group sets in its specification. It is part of the task's {@link Shape}, under which scores
 * are cached, so it needs {@code equals} and {@code hashCode}, and {@link #allows} may depend only on the row.
 */
public interface TaskFilter extends NodeFilter {
    /** Returns whether the filter ignores what runs on a node, so that waiting does not help. */
    boolean isStatic();

    /** Sets the fields of the group from which this filter is read. */
    void addTo(TaskGroup.Builder group);

    /** Clears the fields of the group from which this filter is read. */
    void removeFrom(TaskGroup.Builder group);

    /** Returns whether all filters allow the node. It runs for every node, where a stream would cost more than the test. */
    static boolean allAllow(List<TaskFilter> filters, NodeRow node) {
        for (TaskFilter filter : filters) {
            if (!filter.allows(node)) {
                return false;
            }
        }
        return true;
    }

    default Extent extent() {
        return Extent.REQUEST;
    }

    /** Counts the nodes that this filter excludes. A node that is out of use counts as excluded. */
    default int countExcluded(List<NodeRow> nodes) {
        return (int) nodes.stream()
                .filter(node -> !node.hasAnything() || !allows(node))
                .count();
    }
}
