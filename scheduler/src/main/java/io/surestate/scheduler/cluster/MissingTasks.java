package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.scheduler.gang.GroupRequest;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The tasks that a gang which restarts in place would still lack after a placement, and what must move with them. Immutable. */
final class MissingTasks {
    private final JobSpec spec;
    private final Map<String, TaskGroup> incomplete = new TreeMap<>();
    private final Map<String, BitSet> placed = new TreeMap<>();

    MissingTasks(JobSpec spec, List<Allocation> kept, Optional<GangPlacement> added) {
        this.spec = spec;
        kept.forEach(one -> indexes(one.getTask().getGroup()).set(one.getTask().getIndex()));
        added.ifPresent(gang ->
                gang.getPlacementsList().forEach(one -> indexes(one.getGroup()).set(one.getIndex())));
        spec.getGroupsList().stream()
                .filter(group -> !GroupSize.independent(group))
                .filter(group ->
                        indexes(group.getName()).get(0, group.getCount()).cardinality() < GroupSize.min(group))
                .forEach(group -> incomplete.put(group.getName(), group));
    }

    private BitSet indexes(String group) {
        return placed.computeIfAbsent(group, first -> new BitSet());
    }

    boolean isEmpty() {
        return incomplete.isEmpty();
    }

    /**
     * Returns the sets of allocations that the gang could give up in order to fit, smallest first: its broken slices, its broken
     * groups, and everything. There are none unless a constraint ties a missing task to the domain of others.
     */
    List<List<Allocation>> moves(List<Allocation> held) {
        boolean tied = GroupRequest.requiresDomain(spec.getTopology())
                || incomplete.values().stream().anyMatch(group -> GroupRequest.requiresDomain(group.getTopology()));
        if (isEmpty() || !tied) {
            return List.of();
        }
        return Stream.of(
                        held.stream()
                                .filter(one -> isOfBrokenSlice(one.getTask()))
                                .toList(),
                        held.stream()
                                .filter(one ->
                                        incomplete.containsKey(one.getTask().getGroup()))
                                .toList(),
                        held)
                .filter(move -> !move.isEmpty())
                .distinct()
                .toList();
    }

    private boolean isOfBrokenSlice(TaskRef task) {
        TaskGroup group = incomplete.get(task.getGroup());
        if (group == null) {
            return false;
        }
        int size = group.getTopology().getSliceTasks();
        int first = size * GroupSize.slice(group, task.getIndex());
        return indexes(task.getGroup()).nextClearBit(first) < first + size;
    }
}
