package io.surestate.scheduler.filter;

import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.List;
import java.util.Optional;

/** A task needs a node of one of these node pools. */
public record PoolFilter(List<String> pools) implements TaskFilter {
    public static final String NAME = "pool";

    public PoolFilter {
        pools = List.copyOf(pools);
    }

    static Optional<TaskFilter> of(TaskGroup group) {
        return group.getPoolsCount() == 0 ? Optional.empty() : Optional.of(new PoolFilter(group.getPoolsList()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean allows(NodeRow node) {
        return pools.contains(node.spec().getPool());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("in pool " + String.join(" or ", pools), countExcluded(nodes)));
    }

    @Override
    public String reason() {
        return "no schedulable node is in pool " + String.join(" or ", pools);
    }

    @Override
    public boolean isStatic() {
        return true;
    }

    @Override
    public void addTo(TaskGroup.Builder group) {
        group.addAllPools(pools);
    }

    @Override
    public void removeFrom(TaskGroup.Builder group) {
        group.clearPools();
    }
}
