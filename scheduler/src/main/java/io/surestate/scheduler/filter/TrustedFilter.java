package io.surestate.scheduler.filter;

import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.List;
import java.util.Optional;

/** A task of a trusted job needs a node with an attestation verdict. Labels, which a node reports itself, do not count. */
public record TrustedFilter() implements TaskFilter {
    public static final String NAME = "trusted";

    static Optional<TaskFilter> of(TaskGroup group) {
        return group.getTrusted() ? Optional.of(new TrustedFilter()) : Optional.empty();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean allows(NodeRow node) {
        return node.isAttested();
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("a valid attestation verdict", countExcluded(nodes)));
    }

    @Override
    public String reason() {
        return "it is trusted, and no suitable node has a valid attestation verdict";
    }

    @Override
    public boolean isStatic() {
        return true;
    }

    @Override
    public void addTo(TaskGroup.Builder group) {
        group.setTrusted(true);
    }

    @Override
    public void removeFrom(TaskGroup.Builder group) {
        group.clearTrusted();
    }
}
