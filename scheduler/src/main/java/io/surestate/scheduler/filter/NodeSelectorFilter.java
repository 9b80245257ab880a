package io.surestate.scheduler.filter;

import io.surestate.api.LabelSelector;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.List;
import java.util.Optional;

/** A task needs a node with certain labels, names or device models. Spellings of one selector are equal. */
final class NodeSelectorFilter implements TaskFilter {
    private final List<String> conditions;
    private final LabelSelector selector;

    private NodeSelectorFilter(List<String> conditions) {
        this.conditions = List.copyOf(conditions);
        this.selector = LabelSelector.of(conditions);
    }

    static Optional<TaskFilter> of(TaskGroup group) {
        return group.getNodeSelectorCount() == 0
                ? Optional.empty()
                : Optional.of(new NodeSelectorFilter(group.getNodeSelectorList()));
    }

    @Override
    public String name() {
        return "nodeSelector";
    }

    @Override
    public boolean allows(NodeRow node) {
        return selector.matches(node.name(), node.spec());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("matching " + String.join(", ", conditions), countExcluded(nodes)));
    }

    @Override
    public String reason() {
        return "no schedulable node has the labels or device model " + selector;
    }

    @Override
    public boolean isStatic() {
        return true;
    }

    @Override
    public void addTo(TaskGroup.Builder group) {
        group.addAllNodeSelector(conditions);
    }

    @Override
    public void removeFrom(TaskGroup.Builder group) {
        group.clearNodeSelector();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeSelectorFilter that && selector.equals(that.selector);
    }

    @Override
    public int hashCode() {
        return selector.hashCode();
    }

    @Override
    public String toString() {
        return selector.toString();
    }
}
