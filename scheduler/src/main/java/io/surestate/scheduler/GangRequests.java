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
import io.surestate.scheduler.rule.BandwidthOrder;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Weights;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Translates a job spec into placement requests. Pure. */
final class GangRequests {
    private GangRequests() {}

    /**
     * Returns the requests of a pending gang, from the most preferred down to its minimum.
     *
     * <p>Groups are placed one after another, so a preference can make the search miss a placement: a group that is spread
     * or split evenly may leave no domain whole for the next, and one that prefers bandwidth may take the next one's
     * node. A gang of several groups therefore also tries to do without that rule, and then the greedy
     * search, with the rules of its type and with those that it would have had without its classification.
     */
    static List<GangRequest> starts(JobSpec spec, ClusterConsumables consumables, Weights weights, Weights fallback) {
        List<GangRequest> requests =
                new ArrayList<>(starts(spec, consumables, weights, arrangement(spec, weights, fallback), false));
        if (spec.getGroupsCount() > 1) {
            Weights plain = weights.with(BandwidthOrder.ANY);
            if (!plain.equals(weights)) {
                requests.addAll(starts(spec, consumables, plain, arrangement(spec, weights, fallback), false));
            }
            Stream.of(plain, fallback.with(BandwidthOrder.ANY))
                    .distinct()
                    .forEach(rules -> requests.addAll(starts(spec, consumables, rules, arrangement(rules), true)));
        }
        return requests;
    }

    private static List<GangRequest> starts(
            JobSpec spec, ClusterConsumables consumables, Weights weights, Arrangement arrangement, boolean greedy) {
        boolean aligns = weights.counts(Rule.NUMA)
                && spec.getGroupsList().stream()
                        .allMatch(group -> group.getResources().getCpuMillicores() > 0
                                && NodeFilters.of(group).stream().allMatch(filter -> filter.extent() == Extent.REQUEST))
                && !aligned(spec).equals(spec);
        return (aligns ? Stream.of(aligned(spec), spec) : Stream.of(spec))
                .map(one ->
                        new GangRequest(groups(one, consumables, weights), one.getTopology(), arrangement, 0, greedy))
                .toList();
    }

    /** Returns the spec with the requirement that each task has its cores and devices in one NUMA node. */
    private static JobSpec aligned(JobSpec spec) {
        JobSpec.Builder aligned = spec.toBuilder();
        aligned.getGroupsBuilderList()
                .forEach(group -> group.getResourcesBuilder().setNumaAligned(true));
        return aligned.build();
    }

    private static List<GroupRequest> groups(JobSpec spec, ClusterConsumables consumables, Weights weights) {
        return spec.getGroupsList().stream()
                .map(group -> new GroupRequest(
                        group.getName(),
                        shape(group, consumables, weights),
                        GroupSize.target(group),
                        GroupSize.min(group),
                        group.getSpares(),
                        group.getTopology()))
                .toList();
    }

    static Shape shape(TaskGroup group, ClusterConsumables consumables, Weights weights) {
        return Shape.of(group.getResources(), NodeFilters.of(group), consumables)
                .withPressureWeights(weights);
    }

    /** A gang with devices is close together, unless the rules of the type that it states, or an operator, say otherwise. One that names a number of domains always is. */
    private static Arrangement arrangement(JobSpec spec, Weights weights, Weights stated) {
        boolean hasDevices = spec.getGroupsList().stream()
                .anyMatch(group -> group.getAllDevices() || group.getResources().getDevicesCount() > 0);
        boolean apart = weights.counts(Rule.APART) && stated.counts(Rule.APART);
        return spec.getMaxDomains() > 0 || (hasDevices && weights.nearWithDevices() && !apart)
                ? Arrangement.NEAR
                : arrangement(weights);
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
