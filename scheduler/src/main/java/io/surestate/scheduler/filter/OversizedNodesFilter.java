package io.surestate.scheduler.filter;

import io.surestate.api.Words;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.List;
import java.util.Set;

/** A job that takes whole nodes stays off those on which it would get more than its limits allow. */
public record OversizedNodesFilter(Set<String> oversized) implements NodeFilter {
    @Override
    public String name() {
        return "oversizedNodes";
    }

    @Override
    public boolean allows(NodeRow node) {
        return !oversized.contains(node.name());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("small enough for its limits", oversized.size()));
    }

    @Override
    public String reason() {
        return "it takes whole nodes, and its limits rule out " + Words.counted(oversized.size(), "node");
    }
}
