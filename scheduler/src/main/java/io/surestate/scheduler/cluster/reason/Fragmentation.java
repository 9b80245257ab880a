package io.surestate.scheduler.cluster.reason;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.job.JobFacts;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Names the ways in which enough can be free for a gang, but not together. */
public enum Fragmentation {
    /** The gang would fit without its slices and required domains. */
    DOMAINS("in the domains that it needs"),

    /** The gang would fit if, besides, each of its devices were a task of its own. */
    NODES("on the same nodes");

    private final String where;

    Fragmentation(String where) {
        this.where = where;
    }

    /** Returns how the free resources are fragmented for a request that does not fit, given a test of whether another would. */
    public static Optional<Fragmentation> of(JobSpec spec, Predicate<JobSpec> fits) {
        JobSpec.Builder loose = spec.toBuilder();
        loose.getTopologyBuilder().clearWithin().clearPack().clearRequired();
        loose.getGroupsBuilderList()
                .forEach(group -> group.getTopologyBuilder()
                        .clearWithin()
                        .clearPack()
                        .clearRequired()
                        .clearSliceTasks()
                        .clearSliceLevel());
        if (JobFacts.requiresDomain(spec) && fits.test(loose.build())) {
            return Optional.of(DOMAINS);
        }
        List<TaskGroup.Builder> divisible = loose.getGroupsBuilderList().stream()
                .filter(Fragmentation::isDivisible)
                .toList();
        divisible.forEach(Fragmentation::divide);
        return !divisible.isEmpty() && fits.test(loose.build()) ? Optional.of(NODES) : Optional.empty();
    }

    /** A task with constraints inside its node can fail although the node has enough free devices. */
    private static boolean isDivisible(TaskGroup.Builder group) {
        Resources request = group.getResources();
        return !group.getExclusive()
                && !request.getNumaAligned()
                && request.getDeviceLinkBitsPerSecond() == 0
                && request.getDevicesCount() == 1
                && request.getDevices(0).getCount() > 1
                && (long) request.getDevices(0).getCount() * group.getCount() <= JobLimits.TASKS_PER_GROUP_MAX;
    }

    /** Each device keeps its part of the cores and the memory, so a lack of those is not taken for fragmentation. */
    private static void divide(TaskGroup.Builder group) {
        int tasks = GroupSize.min(group.build());
        Resources.Builder request = group.getResourcesBuilder();
        int devices = request.getDevices(0).getCount();
        request.setCpuMillicores(request.getCpuMillicores() / devices)
                .setMemoryBytes(request.getMemoryBytes() / devices)
                .getDevicesBuilder(0)
                .setCount(1);
        group.setCount(tasks * devices).clearMinCount().clearTargetCount();
        if (!group.getTopology().getSpread().isEmpty()) {
            group.getTopologyBuilder()
                    .setMaxPerDomain(devices * Math.max(1, group.getTopology().getMaxPerDomain()));
        }
    }

    public String describe() {
        return "fragmentation: enough is free, but not " + where;
    }
}
