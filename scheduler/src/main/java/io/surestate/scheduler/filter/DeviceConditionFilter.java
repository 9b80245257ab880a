package io.surestate.scheduler.filter;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A task with accelerators needs a node on which it can use them.
 *
 * @param conditions the conditions that keep the task off a node
 * @param image whether the task has an image
 */
public record DeviceConditionFilter(List<DeviceCondition> conditions, boolean image) implements TaskFilter {
    public static final String NAME = "deviceCondition";
    public static final String REASON = "the devices of the suitable nodes are not ready";

    private static final List<DeviceCondition> ALL = List.of(DeviceCondition.values());

    static Optional<TaskFilter> of(TaskGroup group) {
        if (group.getResources().getDevicesCount() == 0 && !group.getAllDevices()) {
            return Optional.empty();
        }
        List<DeviceCondition> conditions =
                ALL.stream().filter(condition -> condition.blocks(group)).toList();
        return conditions.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new DeviceConditionFilter(conditions, !group.getImage().isEmpty()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean allows(NodeRow node) {
        return node.deviceConditions().isEmpty() || Collections.disjoint(conditions, node.deviceConditions());
    }

    /** Lists only the conditions that some node has. */
    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return conditions.stream()
                .map(condition ->
                        new Exclusion("without the condition " + condition.conditionName(), (int) nodes.stream()
                                .filter(node -> node.deviceConditions().contains(condition))
                                .count()))
                .filter(exclusion -> exclusion.nodes() > 0)
                .toList();
    }

    @Override
    public String reason() {
        return REASON;
    }

    @Override
    public boolean isStatic() {
        return false;
    }

    /** Which image it is does not matter, so jobs with different ones stay alike to the queue. */
    @Override
    public void addTo(TaskGroup.Builder group) {
        if (image) {
            group.setImage("image");
        }
    }

    /** The filter follows from the task's devices, and cannot be dropped. */
    @Override
    public void removeFrom(TaskGroup.Builder group) {}

    /** Hashes the conditions by name, so that hash tables have the same order in every run. */
    @Override
    public int hashCode() {
        return 2
                        * conditions.stream()
                                .mapToInt(condition -> condition.conditionName().hashCode())
                                .sum()
                + (image ? 1 : 0);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DeviceConditionFilter that && image == that.image && conditions.equals(that.conditions);
    }
}
