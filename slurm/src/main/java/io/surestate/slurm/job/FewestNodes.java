package io.surestate.slurm.job;

import io.surestate.api.field.Spreads;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Estimates how many nodes a job needs that has none yet. Pure. */
final class FewestNodes {
    private FewestNodes() {}

    /** Returns the count for the group that needs most, if all nodes were like the one that holds most of its tasks. */
    static long of(JobSpec spec, Supplier<Collection<NodeSpec>> nodes) {
        return spec.getGroupsList().stream()
                .mapToLong(group -> group.getCount() == 1 || group.getExclusive() || group.getAllDevices()
                        ? group.getCount()
                        : Math.floorDiv(group.getCount() - 1, tasksPerNode(group, nodes.get())) + 1)
                .reduce(1, Math::max);
    }

    private static long tasksPerNode(TaskGroup group, Collection<NodeSpec> nodes) {
        long most = nodes.stream()
                .mapToLong(node -> tasksOn(node, group.getResources()))
                .reduce(1, Math::max);
        return Math.min(most, Spreads.perNodeMax(group.getTopology()).orElse(group.getCount()));
    }

    private static long tasksOn(NodeSpec node, Resources request) {
        QuotaMeter meter = new QuotaMeter(List.of());
        Quantities capacity = meter.capacity(node);
        Quantities task = meter.perTask(request);
        return task.resources().stream()
                .mapToLong(resource -> capacity.clamped(resource) / task.clamped(resource))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
