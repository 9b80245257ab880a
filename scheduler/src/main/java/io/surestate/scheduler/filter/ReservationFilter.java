package io.surestate.scheduler.filter;

import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.List;

/**
 * A job stays off the nodes of advance reservations that do not admit it.
 *
 * @param closed the windows that it would overlap; at least one
 */
public record ReservationFilter(List<Window> closed) implements NodeFilter {
    public static final String NAME = "reservation";

    /** The filter has this name if all its windows are pre-allocations. */
    public static final String PREALLOCATION = "preallocation";

    private static final int LISTED_MAX = 4;

    @Override
    public String name() {
        return closed.stream().allMatch(Window::preallocated) ? PREALLOCATION : NAME;
    }

    @Override
    public boolean allows(NodeRow node) {
        return closed.stream().noneMatch(window -> window.hasNode(node.name()));
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return closed.stream()
                .limit(LISTED_MAX)
                .map(window -> new Exclusion(
                        "outside " + window.describe(), window.reservation().getNodesCount()))
                .toList();
    }

    @Override
    public String reason() {
        return "it cannot use " + closed.get(0).describe();
    }
}
