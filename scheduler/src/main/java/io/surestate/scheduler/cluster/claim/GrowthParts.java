package io.surestate.scheduler.cluster.claim;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Divides the claim of a gang that grows. Pure. */
public final class GrowthParts {
    /** Each part costs a search of the whole gang, so only the first groups that lack something ask alone. */
    private static final int GROUPS_MAX = 16;

    private GrowthParts() {}

    /**
     * Returns the requests to try in turn. What a growing gang asks for first may take the room or the quota of a part that it could get,
     * so it also asks for the tasks and for the spares of each group alone.
     */
    public static Stream<Claimant> of(Claimant claimant) {
        if (claimant.kind() != Claimant.Kind.GROWTH) {
            return Stream.of(claimant);
        }
        List<TaskGroup> groups = claimant.job().getSpec().getGroupsList();
        Stream<Claimant> tasks = groups.stream()
                .filter(group -> groups.size() > 1 && Claimant.tasks(claimant.gang(), group) < GroupSize.target(group))
                .limit(GROUPS_MAX)
                .map(group -> only(claimant, group.getName(), false));
        Stream<Claimant> spares = groups.stream()
                .filter(group -> lacksSpares(claimant, group))
                .limit(GROUPS_MAX)
                .map(group -> only(claimant, group.getName(), true));
        return Stream.concat(Stream.of(claimant), Stream.concat(tasks, spares));
    }

    private static boolean lacksSpares(Claimant claimant, TaskGroup group) {
        return group.getSpares() > 0
                && GroupSize.wantedSpares(group)
                        > claimant.gang().joined().stream()
                                .filter(one ->
                                        one.group().equals(group.getName()) && GroupSize.isSpare(group, one.index()))
                                .count();
    }

    private static Claimant only(Claimant claimant, String name, boolean spares) {
        List<JobSpec> variants = new ArrayList<>();
        for (JobSpec variant : claimant.gang().variants()) {
            JobSpec.Builder only = variant.toBuilder();
            for (TaskGroup.Builder group : only.getGroupsBuilderList()) {
                boolean named = group.getName().equals(name);
                int tasks = Claimant.tasks(claimant.gang(), group.build());
                group.setSpares(named && spares ? group.getSpares() : 0);
                if (!named || spares) {
                    group.setMinCount(tasks).setTargetCount(tasks);
                }
            }
            variants.add(only.build());
        }
        return claimant.asking(claimant.gang().withVariants(variants), 0);
    }
}
