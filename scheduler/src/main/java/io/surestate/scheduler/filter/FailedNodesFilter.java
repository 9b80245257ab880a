package io.surestate.scheduler.filter;

import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.List;
import java.util.Set;

/** A job stays off the nodes on which it has failed. */
public record FailedNodesFilter(Set<String> failed) implements NodeFilter {

    @Override
    public String name() {
        return "failedNodes";
    }

    @Override
    public boolean allows(NodeRow node) {
        return !failed.contains(node.name());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("a node on which it has not failed", failed.size()));
    }

    @Override
    public String reason() {
        return "it avoids " + String.join(", ", failed) + ", where it failed";
    }
}
