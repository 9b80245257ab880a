package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.claim.Claimant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Finds how much of an elastic gang, or of its growth, a guarantee covers. A gang reclaims that at once, since each growth restarts it. Pure. */
final class ReclaimedSize {
    private ReclaimedSize() {}

    /**
     * Returns the requests to try in turn. What a growing gang places first may take the room of a part that the guarantee would cover,
     * so it also asks for the tasks and for the spares of each group alone.
     */
    static List<Claimant> requests(Claimant claimant) {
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

    /**
     * Returns the request for the parts of a placement that the guarantee covers, or empty if that is less than the claimant can use.
     * Spares are reclaimed only by a gang that can add no task.
     *
     * @param most is what the claimant gets once all candidates have ended
     * @param covered counts the first of some tasks that the guarantee covers
     */
    static Optional<Claimant> of(Claimant claimant, GangPlacement most, ToIntFunction<List<Placement>> covered) {
        boolean starts = claimant.kind() == Claimant.Kind.START;
        Map<String, TaskGroup> groups = new LinkedHashMap<>();
        claimant.job().getSpec().getGroupsList().forEach(group -> groups.put(group.getName(), group));
        Map<List<Object>, List<Placement>> parts = new LinkedHashMap<>();
        List<Placement> minimum = new ArrayList<>();
        List<Placement> spares = new ArrayList<>();
        for (Placement task : most.getPlacementsList()) {
            TaskGroup group = Objects.requireNonNull(groups.get(task.getGroup()));
            if (GroupSize.isSpare(group, task.getIndex())) {
                spares.add(task);
            } else if (starts && task.getIndex() < GroupSize.min(group)) {
                minimum.add(task);
            } else {
                int slice = task.getIndex() / Math.max(1, group.getTopology().getSliceTasks());
                parts.computeIfAbsent(List.of(group.getName(), slice), first -> new ArrayList<>())
                        .add(task);
            }
        }
        List<Placement> tasks = new ArrayList<>(minimum);
        int room = covered.applyAsInt(
                Stream.concat(minimum.stream(), parts.values().stream().flatMap(List::stream))
                        .toList());
        for (List<Placement> part : parts.values()) {
            if (tasks.size() + part.size() > room) {
                break;
            }
            tasks.addAll(part);
        }
        if (!tasks.isEmpty()) {
            return Optional.of(claimant.asking(resized(claimant.gang(), tasks, false), tasks.size()));
        }
        int count = covered.applyAsInt(spares);
        return count == 0
                ? Optional.empty()
                : Optional.of(claimant.asking(resized(claimant.gang(), tasks, true), count));
    }

    private static PendingGang resized(PendingGang gang, List<Placement> added, boolean withSpares) {
        List<JobSpec> variants = new ArrayList<>();
        for (JobSpec variant : gang.variants()) {
            JobSpec.Builder resized = variant.toBuilder();
            for (TaskGroup.Builder group : resized.getGroupsBuilderList()) {
                int count = Claimant.tasks(gang, group.build())
                        + (int) added.stream()
                                .filter(task -> task.getGroup().equals(group.getName()))
                                .count();
                group.setMinCount(count).setTargetCount(count).setSpares(withSpares ? group.getSpares() : 0);
            }
            variants.add(resized.build());
        }
        return gang.withVariants(variants);
    }
}
