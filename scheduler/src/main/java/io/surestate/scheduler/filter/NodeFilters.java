package io.surestate.scheduler.filter;

import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The lists of node filters that placement, the feasibility check and {@code job explain} share. Pure. */
public final class NodeFilters {
    private NodeFilters() {}

    /** Returns the filters that a task group sets. */
    public static List<TaskFilter> of(TaskGroup group) {
        List<TaskFilter> filters = new ArrayList<>();
        ClassFilter.of(group).ifPresent(filters::add);
        PoolFilter.of(group).ifPresent(filters::add);
        NodeSelectorFilter.of(group).ifPresent(filters::add);
        TrustedFilter.of(group).ifPresent(filters::add);
        ExclusiveFilter.of(group).ifPresent(filters::add);
        DeviceConditionFilter.of(group).ifPresent(filters::add);
        return filters;
    }

    /**
     * Returns the filters that the state of the cluster puts on a whole job. An explanation blames the first that
     * leaves too few nodes.
     *
     * @param closed the reservation windows that do not admit it
     * @param failed the nodes that it waits to avoid
     * @param backfill the backfill reservations that it may not use
     */
    public static List<NodeFilter> ofJob(List<Window> closed, Set<String> failed, List<BackfillFilter> backfill) {
        List<NodeFilter> filters = new ArrayList<>();
        if (!closed.isEmpty()) {
            filters.add(new ReservationFilter(closed));
        }
        if (!failed.isEmpty()) {
            filters.add(new FailedNodesFilter(failed));
        }
        filters.addAll(backfill);
        return filters;
    }

    /** Returns a group with only the fields that this group's filters read. */
    public static TaskGroup.Builder fieldsOf(TaskGroup group) {
        TaskGroup.Builder fields = TaskGroup.newBuilder();
        of(group).forEach(filter -> filter.addTo(fields));
        return fields;
    }
}
