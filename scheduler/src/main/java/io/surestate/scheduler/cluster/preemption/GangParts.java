package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.job.ElasticMembership;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ShrinkOrder;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Divides the allocations of a running gang into the parts that are preempted together: each spare, each slice of an elastic group, and the
 * rest. In an elastic group without slices, each task is a part. The gang cannot go on without the slice that has a group's first task,
 * since the others meet there; an independent group has no such task. Immutable.
 */
final class GangParts {
    /** What the gang can do without a part, from the most important to the least. */
    enum Role {
        /** The gang stops without it. */
        CORE,

        /** It belongs to the minimum size, but can leave in place of a surplus part. */
        MINIMUM,
        SURPLUS,
        SPARE
    }

    /** @param slice its number in the group, or for a spare that of the slice with which it leaves; -1 if there is none */
    record Part(Role role, String group, int slice, List<Allocation> allocations) {
        boolean isOfMinimum() {
            return role == Role.CORE || role == Role.MINIMUM;
        }
    }

    private final List<Allocation> all;
    private final List<Part> parts = new ArrayList<>();

    /** Holds how many tasks each elastic group can lose. */
    private final Map<String, Integer> margins = new TreeMap<>();

    GangParts(ClusterState state, JobEntry entry) {
        this.all = JobFacts.allocations(state, entry);
        Job job = entry.job();
        List<Allocation> core = new ArrayList<>();
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            List<Allocation> own = all.stream()
                    .filter(one -> one.getTask().getGroup().equals(group.getName()))
                    .toList();
            List<Allocation> tasks =
                    own.stream().filter(one -> !AllocationStates.isSpare(one)).toList();
            boolean shrinks = ElasticMembership.canShrink(entry, group) && !tasks.isEmpty();
            core.addAll(shrinks ? divide(state, group, tasks) : tasks);
            boolean sliced = group.getTopology().getSliceTasks() > 0;
            own.stream()
                    .filter(AllocationStates::isSpare)
                    .forEach(spare -> parts.add(new Part(
                            Role.SPARE,
                            group.getName(),
                            sliced ? GroupSize.slice(group, spare.getTask().getIndex()) : -1,
                            List.of(spare))));
        }
        if (!core.isEmpty() || !entry.hasIndependent()) {
            parts.add(new Part(Role.CORE, "", -1, core));
        }

        parts.sort(Comparator.comparing(Part::role));
    }

    /** Adds the group's slices against the {@link ShrinkOrder}, except for the first task's, which it returns. */
    private List<Allocation> divide(ClusterState state, TaskGroup group, List<Allocation> tasks) {
        int size = Math.max(1, group.getTopology().getSliceTasks());
        Map<Integer, List<Allocation>> slices = new TreeMap<>();
        NavigableMap<Integer, String> nodes = new TreeMap<>();
        for (Allocation one : tasks) {
            slices.computeIfAbsent(one.getTask().getIndex() / size, first -> new ArrayList<>())
                    .add(one);
            nodes.put(one.getTask().getIndex(), one.getNode());
        }
        int margin = tasks.size() - GroupSize.min(group);
        margins.put(group.getName(), margin);
        int first = GroupSize.independent(group) ? -1 : nodes.firstKey() / size;
        int at = parts.size();
        for (int number : inOrderOfLeaving(state, ShrinkOrder.of(state, group, nodes), slices)) {
            List<Allocation> slice = slices.getOrDefault(number, List.of());
            if (number != first) {
                margin -= slice.size();
                parts.add(at, new Part(margin >= 0 ? Role.SURPLUS : Role.MINIMUM, group.getName(), number, slice));
            }
        }
        return slices.getOrDefault(first, List.of());
    }

    /** Broken slices leave first. On several device models the newest does, since a guarantee may cover only those that the gang began with. */
    private static List<Integer> inOrderOfLeaving(
            ClusterState state, List<Integer> numbers, Map<Integer, List<Allocation>> slices) {
        Comparator<List<Allocation>> order = Comparator.comparingInt(List::size);
        if (slices.values().stream()
                        .flatMap(List::stream)
                        .map(task -> models(state, task))
                        .distinct()
                        .count()
                > 1) {
            order = order.thenComparing(slice -> AllocationStates.seniority(slice.get(0)), Comparator.reverseOrder());
        }
        return numbers.stream()
                .sorted(Comparator.comparing(number -> slices.getOrDefault(number, List.of()), order))
                .toList();
    }

    private static List<String> models(ClusterState state, Allocation task) {
        return state.node(task.getNode()).stream()
                .flatMap(node -> node.node().getSpec().getDevicesList().stream())
                .map(Device::getModel)
                .distinct()
                .toList();
    }

    /** Returns the parts in the order in which the gang wants to keep them. */
    List<Part> byImportance() {
        return parts;
    }

    /** Returns whether the gang could not go on without these parts. */
    boolean stopsWithout(Collection<Part> taken) {
        Map<String, Integer> lost = new TreeMap<>();
        for (Part part : taken) {
            if (part.role() == Role.CORE
                    || (part.role() != Role.SPARE
                            && lost.merge(part.group(), part.allocations().size(), Integer::sum)
                                    > margins.getOrDefault(part.group(), 0))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a part is a spare of one of these slices. */
    static boolean leavesWith(Part spare, Collection<Part> taken) {
        return spare.role() == Role.SPARE
                && spare.slice() >= 0
                && taken.stream()
                        .anyMatch(part -> part.role() != Role.SPARE
                                && part.slice() == spare.slice()
                                && part.group().equals(spare.group()));
    }

    /** Returns what has to end with these allocations: their parts, or everything if the gang could not go on without those. */
    List<Allocation> endingWith(List<Allocation> some) {
        Set<String> ids = some.stream().map(Allocation::getId).collect(Collectors.toCollection(TreeSet::new));
        Predicate<Part> hit = part -> part.allocations().stream().anyMatch(one -> ids.contains(one.getId()));
        List<Part> taken = parts.stream().filter(hit).toList();
        return inOrderOfEviction(
                stopsWithout(taken)
                        ? parts
                        : parts.stream()
                                .filter(hit.or(part -> leavesWith(part, taken)))
                                .toList());
    }

    /** Tasks leave one by one until the gang is too small. With the last task first, the first ones still count for the last checkpoint. */
    List<Allocation> inOrderOfEviction(List<Part> taken) {
        Set<String> ids = taken.stream()
                .flatMap(part -> part.allocations().stream())
                .map(Allocation::getId)
                .collect(Collectors.toCollection(TreeSet::new));
        List<Allocation> ending = new ArrayList<>(all);
        ending.removeIf(one -> !ids.contains(one.getId()));
        Collections.reverse(ending);
        return ending;
    }
}
