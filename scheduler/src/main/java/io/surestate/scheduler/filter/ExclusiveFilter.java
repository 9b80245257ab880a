package io.surestate.scheduler.filter;

import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.Extent;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.List;
import java.util.Optional;

/**
 * A task needs an idle node, and takes all of it.
 *
 * @param allDevices whether that includes the devices that it does not request
 */
record ExclusiveFilter(boolean allDevices) implements TaskFilter {
    static Optional<TaskFilter> of(TaskGroup group) {
        return group.getExclusive() ? Optional.of(new ExclusiveFilter(group.getAllDevices())) : Optional.empty();
    }

    @Override
    public String name() {
        return "exclusive";
    }

    @Override
    public boolean allows(NodeRow node) {
        return node.isIdle() && (!allDevices || node.hasAllDevicesFree());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion("idle", countExcluded(nodes)));
    }

    @Override
    public String reason() {
        return "the next needs an idle node of its own";
    }

    @Override
    public boolean isStatic() {
        return false;
    }

    @Override
    public void addTo(TaskGroup.Builder group) {
        group.setExclusive(true).setAllDevices(allDevices);
    }

    @Override
    public void removeFrom(TaskGroup.Builder group) {
        group.clearExclusive().clearAllDevices();
    }

    @Override
    public Extent extent() {
        return allDevices ? Extent.NODE_AND_DEVICES : Extent.NODE;
    }
}
