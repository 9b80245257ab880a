package io.surestate.scheduler.filter;

import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.List;
import java.util.Optional;

/** A task needs a node of its job's partition. */
public record ClassFilter(String partition) implements TaskFilter {
    public static final String NAME = "class";

    static Optional<TaskFilter> of(TaskGroup group) {
        return group.getJobClass().isEmpty() ? Optional.empty() : Optional.of(new ClassFilter(group.getJobClass()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean allows(NodeRow node) {
        return node.spec().getJobClassesList().contains(partition);
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("in class " + partition, countExcluded(nodes)));
    }

    @Override
    public String reason() {
        return "no schedulable node is in class " + partition;
    }

    @Override
    public boolean isStatic() {
        return true;
    }

    @Override
    public void addTo(TaskGroup.Builder group) {
        group.setJobClass(partition);
    }

    @Override
    public void removeFrom(TaskGroup.Builder group) {
        group.clearJobClass();
    }
}
