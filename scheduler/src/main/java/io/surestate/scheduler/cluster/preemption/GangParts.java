package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.AgentFeatures;
import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.job.ElasticMembership;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ShrinkOrder;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Divides the allocations of a running gang into the parts that are preempted together: each slice of an elastic group with its
 * spares, and the rest. In an elastic group without slices, each task and each spare is a part. The gang cannot go on without the
 * part that has a group's first task, since the others meet there. Immutable.
 */
final class GangParts {
    private final List<Allocation> all;
    private final List<List<Allocation>> surplus = new ArrayList<>();
    private final List<List<Allocation>> others = new ArrayList<>();
    /** Holds how many tasks each elastic group can lose. */
    private final Map<String, Integer> margins = new TreeMap<>();
    /** Holds the allocation id of each elastic group's first task. */
    private final Set<String> firstTasks = new TreeSet<>();

    GangParts(ClusterState state, Job job) {
        JobEntry entry = state.job(job.getUid()).orElseThrow();
        this.all = JobFacts.allocations(state, entry);
        boolean signalsAll = canSignalAll(state, job);
        job.getSpec().getGroupsList().stream()
                .filter(group -> signalsAll && ElasticMembership.canShrink(entry, group))
                .forEach(group -> divide(state, group));
        List<Allocation> rest = all.stream()
                .filter(one -> !margins.containsKey(one.getTask().getGroup()))
                .toList();
        if (!rest.isEmpty()) {
            others.add(rest);
        }
    }

    /** An older agent sends the checkpoint signal only to a task that stops, so a gang that needs it there is stopped whole. */
    private boolean canSignalAll(ClusterState state, Job job) {
        return job.getSpec().getCheckpoint().getSignalValue() == 0
                || all.stream()
                        .flatMap(one -> state.node(one.getNode()).stream())
                        .allMatch(node -> AgentFeatures.takesCheckpointRequests(node.node()));
    }

    private void divide(ClusterState state, TaskGroup group) {
        Map<Integer, List<Allocation>> slices = new TreeMap<>();
        NavigableMap<Integer, String> nodes = new TreeMap<>();
        for (Allocation one : all) {
            int index = one.getTask().getIndex();
            if (one.getTask().getGroup().equals(group.getName())) {
                slices.computeIfAbsent(
                                group.getTopology().getSliceTasks() == 0 ? index : GroupSize.slice(group, index),
                                first -> new ArrayList<>())
                        .add(one);
                if (!AllocationStates.isSpare(one)) {
                    if (nodes.isEmpty()) {
                        firstTasks.add(one.getId());
                    }
                    nodes.put(index, one.getNode());
                }
            }
        }
        slices.values().stream().filter(slice -> tasks(slice) == 0).forEach(surplus::add);
        int margin = nodes.size() - GroupSize.min(group);
        margins.put(group.getName(), margin);
        for (int number : ShrinkOrder.of(state, group, nodes)) {
            List<Allocation> slice = slices.getOrDefault(number, List.of());
            margin -= tasks(slice);
            (margin >= 0 ? surplus : others).add(slice);
        }
    }

    private static int tasks(List<Allocation> part) {
        return (int) part.stream().filter(one -> !AllocationStates.isSpare(one)).count();
    }

    /** Returns the first parts in the {@link ShrinkOrder}, as many as the gang can do without. */
    List<List<Allocation>> surplus() {
        return surplus;
    }

    /** Returns the other parts. A slice among them can still leave in place of a surplus one, unless it is the first. */
    List<List<Allocation>> others() {
        return others;
    }

    /** Returns what has to end with these allocations: their parts, or everything if the gang could not go on without those. */
    List<Allocation> endingWith(List<Allocation> taken) {
        Set<String> ids = taken.stream().map(Allocation::getId).collect(Collectors.toCollection(TreeSet::new));
        List<List<Allocation>> parts = Stream.concat(surplus.stream(), others.stream())
                .filter(part -> part.stream().anyMatch(one -> ids.contains(one.getId())))
                .toList();
        Map<String, Integer> left = new TreeMap<>(margins);
        parts.forEach(part -> left.merge(part.get(0).getTask().getGroup(), -tasks(part), Integer::sum));
        List<Allocation> ending = parts.stream().flatMap(List::stream).toList();
        boolean stopsWhole = ending.stream().map(Allocation::getId).anyMatch(firstTasks::contains)
                || left.values().stream().anyMatch(margin -> margin < 0);
        return !parts.isEmpty() && stopsWhole ? lastTaskFirst() : ending;
    }

    /** Tasks leave one by one until the gang is too small. In this order, the first ones still count for the last checkpoint. */
    private List<Allocation> lastTaskFirst() {
        List<Allocation> reversed = new ArrayList<>(all);
        Collections.reverse(reversed);
        return reversed;
    }
}
