package io.surestate.scheduler.cluster.claim;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.List;

/** Divides the claim of a gang that grows. Pure. */
public final class GrowthParts {
    private GrowthParts() {}

    /**
     * Returns the requests to try in turn. What a growing gang asks for first may take the room or the quota of a part that it could get,
     * so it also asks for the tasks and for the spares of each group alone.
     */
    public static List<Claimant> of(Claimant claimant) {
        List<Claimant> requests = new ArrayList<>(List.of(claimant));
        List<TaskGroup> groups = claimant.kind() == Claimant.Kind.GROWTH
                ? claimant.job().getSpec().getGroupsList()
                : List.of();
        for (TaskGroup group : groups) {
            if (groups.size() > 1 && Claimant.tasks(claimant.gang(), group) < GroupSize.target(group)) {
                requests.add(only(claimant, group.getName(), false));
            }
        }
        groups.stream()
                .filter(group -> group.getSpares() > 0)
                .forEach(group -> requests.add(only(claimant, group.getName(), true)));
        return requests;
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
