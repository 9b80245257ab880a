package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.job.JobFacts;
import java.util.ArrayList;
import java.util.Collection;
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
        Map<String, Map<Integer, List<Placement>>> parts = new LinkedHashMap<>();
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
                parts.computeIfAbsent(group.getName(), first -> new LinkedHashMap<>())
                        .computeIfAbsent(slice, first -> new ArrayList<>())
                        .add(task);
            }
        }
        List<Placement> tasks = new ArrayList<>(minimum);
        parts.values().forEach(slices -> addCovered(tasks, slices.values(), covered));
        if (!tasks.isEmpty()) {
            return Optional.of(claimant.asking(resized(claimant.gang(), tasks, false), tasks.size()));
        }
        int count = covered.applyAsInt(spares);
        return count == 0
                ? Optional.empty()
                : Optional.of(claimant.asking(resized(claimant.gang(), tasks, true), count));
    }

    private static void addCovered(
            List<Placement> tasks, Collection<List<Placement>> slices, ToIntFunction<List<Placement>> covered) {
        int room =
                covered.applyAsInt(Stream.concat(tasks.stream(), slices.stream().flatMap(List::stream))
                        .toList());
        for (List<Placement> slice : slices) {
            if (tasks.size() + slice.size() > room) {
                break;
            }
            tasks.addAll(slice);
        }
    }

    /** Counts a group's tasks with the added ones. A broken slice counts whole, since a gang asks for its lost tasks before any other. */
    private static int inWholeSlices(TaskGroup group, PendingGang gang, List<Placement> added) {
        List<Integer> indexes = added.stream()
                .filter(task -> task.getGroup().equals(group.getName()))
                .map(Placement::getIndex)
                .toList();
        if (indexes.isEmpty()) {
            return Claimant.tasks(gang, group);
        }
        Stream<Integer> joined = gang.joined().stream()
                .filter(one -> one.group().equals(group.getName()))
                .map(PendingGang.Joined::index);
        return JobFacts.inWholeSlices(
                group, Stream.concat(joined, indexes.stream()).mapToInt(Integer::intValue));
    }

    private static PendingGang resized(PendingGang gang, List<Placement> added, boolean withSpares) {
        List<JobSpec> variants = new ArrayList<>();
        for (JobSpec variant : gang.variants()) {
            JobSpec.Builder resized = variant.toBuilder();
            for (TaskGroup.Builder group : resized.getGroupsBuilderList()) {
                int count = inWholeSlices(group.build(), gang, added);
                group.setMinCount(count).setTargetCount(count).setSpares(withSpares ? group.getSpares() : 0);
            }
            variants.add(resized.build());
        }
        return gang.withVariants(variants);
    }
}
