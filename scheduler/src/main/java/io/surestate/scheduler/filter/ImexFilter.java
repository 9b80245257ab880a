package io.surestate.scheduler.filter;

import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * A job with GPUs stays off the nodes on which it can get no IMEX channel.
 *
 * @param domains the NVLink domain of each such node, by the node's name
 */
public record ImexFilter(SortedMap<String, String> domains) implements NodeFilter {
    /** Returns the name of the domain that sorts first. */
    public String firstDomain() {
        return Collections.min(domains.values());
    }

    @Override
    public String name() {
        return "imexChannel";
    }

    @Override
    public boolean allows(NodeRow node) {
        return !domains.containsKey(node.name());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("a node with a free IMEX channel", domains.size()));
    }

    @Override
    public String reason() {
        long others = domains.values().stream().distinct().count() - 1;
        return "other jobs hold all IMEX channels of NVLink domain " + firstDomain()
                + (others == 0 ? "" : " and of " + others + " more");
    }
}
