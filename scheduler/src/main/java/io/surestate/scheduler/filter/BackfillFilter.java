package io.surestate.scheduler.filter;

import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.List;
import java.util.Set;

/**
 * A job stays off what is reserved for the first job in the queue that does not fit.
 *
 * @param holder names that job in words that the filtered job's owner may read
 * @param reserved the reserved nodes
 * @param withheld the reserved cluster-wide resources
 */
public record BackfillFilter(String holder, Set<String> reserved, Set<String> withheld) implements NodeFilter {
    public static final String NAME = "backfillReservation";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean allows(NodeRow node) {
        return !reserved.contains(node.name());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("not reserved for " + holder, reserved.size()));
    }

    @Override
    public String reason() {
        return "reserved for " + holder + ", which comes before it";
    }
}
