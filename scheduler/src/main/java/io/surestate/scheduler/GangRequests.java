package io.surestate.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.Extent;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.gang.Arrangement;
import io.surestate.scheduler.gang.GangRequest;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.scheduler.gang.TaskPlacement;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Weights;
import java.util.List;
import java.util.stream.Stream;

/** Translates a job spec into placement requests. Pure. */
final class GangRequests {
    private GangRequests() {}

    /**
     * Returns the requests of a pending gang, from the most preferred down to its minimum.
     *
     * <p>The search is greedy, so a preference can make it miss a placement: a group that is spread may leave no node
     * whole for the next. A gang therefore also tries the rules that it would have had without its classification.
     */
    static List<GangRequest> starts(JobSpec spec, ClusterConsumables consumables, Weights weights, Weights fallback) {
        List<GangRequest> preferred = starts(spec, consumables, weights);
        if (weights.equals(fallback) || isOneTask(spec)) {
            return preferred;
        }
        return Stream.concat(preferred.stream(), starts(spec, consumables, fallback).stream())
                .toList();
    }

    private static boolean isOneTask(JobSpec spec) {
        return spec.getGroupsCount() == 1
                && spec.getGroups(0).getCount() == 1
                && spec.getGroups(0).getSpares() == 0;
    }

    private static List<GangRequest> starts(JobSpec spec, ClusterConsumables consumables, Weights weights) {
        boolean aligns = weights.counts(Rule.NUMA)
                && spec.getGroupsList().stream()
                        .allMatch(group -> group.getResources().getCpuMillicores() > 0
                                && NodeFilters.of(group).stream().allMatch(filter -> filter.extent() == Extent.REQUEST))
                && !aligned(spec).equals(spec);
        return aligns
                ? List.of(start(aligned(spec), consumables, weights), start(spec, consumables, weights))
                : List.of(start(spec, consumables, weights));
    }

    /** Returns the spec with the requirement that each task has its cores and devices in one NUMA node. */
    private static JobSpec aligned(JobSpec spec) {
        JobSpec.Builder aligned = spec.toBuilder();
        aligned.getGroupsBuilderList()
                .forEach(group -> group.getResourcesBuilder().setNumaAligned(true));
        return aligned.build();
    }

    private static GangRequest start(JobSpec spec, ClusterConsumables consumables, Weights weights) {
        List<GroupRequest> groups = spec.getGroupsList().stream()
                .map(group -> new GroupRequest(
                        group.getName(),
                        shape(group, consumables, weights),
                        GroupSize.target(group),
                        GroupSize.min(group),
                        group.getSpares(),
                        group.getTopology()))
                .toList();
        return new GangRequest(groups, spec.getTopology(), arrangement(weights));
    }

    static Shape shape(TaskGroup group, ClusterConsumables consumables, Weights weights) {
        return Shape.of(group.getResources(), NodeFilters.of(group), consumables)
                .withPressureWeights(weights);
    }

    private static Arrangement arrangement(Weights weights) {
        if (weights.counts(Rule.NEAR)) {
            return Arrangement.NEAR;
        }
        return weights.counts(Rule.APART) ? Arrangement.APART : Arrangement.ANY;
    }

    /**
     * Returns the slot index that the ledger uses for a gang that starts: spares follow the group's maximum task count.
     */
    static int index(JobSpec spec, TaskPlacement task) {
        TaskGroup group = group(spec, task);
        int wanted = GroupSize.target(group);
        return task.index() >= wanted ? group.getCount() + task.index() - wanted : task.index();
    }

    /** Consumable resources are claimed as requested; the commit splits them into node-local and cluster-wide. */
    static Claim claim(JobSpec spec, TaskPlacement task, Claim ofNode) {
        List<Countable> requested = group(spec, task).getResources().getCountablesList();
        return requested.isEmpty()
                ? ofNode
                : ofNode.toBuilder()
                        .clearCountables()
                        .addAllCountables(requested)
                        .build();
    }

    private static TaskGroup group(JobSpec spec, TaskPlacement task) {
        return spec.getGroupsList().stream()
                .filter(candidate -> candidate.getName().equals(task.group()))
                .findFirst()
                .orElseThrow();
    }
}
