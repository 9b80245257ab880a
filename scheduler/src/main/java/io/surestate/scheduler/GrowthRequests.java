package io.surestate.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.field.Spreads;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.PendingGang.Joined;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.gang.GrowthRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Builds the placement requests of a running gang: tasks that have not joined, and replacement spares. Pure.
 *
 * @param spec one alternative of the job
 * @param shapes maps a task's request to its shape
 * @param indexOf gives a node's index in the capacity, or empty if the node is unknown
 */
record GrowthRequests(
        JobSpec spec, Function<TaskGroup, Shape> shapes, List<Joined> joined, Function<String, OptionalInt> indexOf) {

    /** Returns the requests for the tasks of every group, followed by those for the spares. */
    List<GrowthRequest> all() {
        List<GrowthRequest> requests = new ArrayList<>();
        spec.getGroupsList().forEach(group -> requests.add(tasks(group)));
        spec.getGroupsList().forEach(group -> requests.addAll(spares(group)));
        requests.removeIf(request -> request.open().isEmpty());
        return requests;
    }

    private GrowthRequest tasks(TaskGroup group) {
        NavigableMap<Integer, String> members = members(group);
        members.tailMap(group.getCount()).clear();
        BitSet running = new BitSet();
        members.keySet().forEach(index -> running.set(GroupSize.slice(group, index)));
        List<Integer> open = IntStream.range(0, group.getCount())
                .filter(index -> !members.containsKey(index))
                .boxed()
                // A slice that has lost tasks comes before an earlier one that has left.
                .sorted(Comparator.comparing(index -> !running.get(GroupSize.slice(group, index))))
                .limit(Math.max(0, GroupSize.target(group) - members.size()))
                .toList();
        NodeSet ofGang = nodes(joined.stream().map(Joined::node).toList());
        return new GrowthRequest(
                group.getName(),
                shapes.apply(group),
                open,
                indexes(members),
                ofGang,
                group.getTopology(),
                spec.getTopology(),
                false);
    }

    /** Returns a request for the spares of each allocated slice, in the topology domain of its tasks. */
    private List<GrowthRequest> spares(TaskGroup group) {
        NavigableMap<Integer, String> members = members(group);
        TreeMap<Integer, TreeMap<Integer, String>> slices = new TreeMap<>();
        members.headMap(group.getCount())
                .forEach(
                        (index, node) -> slices.computeIfAbsent(GroupSize.slice(group, index), slice -> new TreeMap<>())
                                .put(index, node));
        List<GrowthRequest> requests = new ArrayList<>();
        slices.forEach((slice, tasks) -> {
            int first = group.getCount() + slice * group.getSpares();
            members.subMap(first, first + group.getSpares()).forEach(tasks::put);
            List<Integer> open = IntStream.range(first, first + group.getSpares())
                    .filter(index -> !members.containsKey(index))
                    .boxed()
                    .toList();
            requests.add(new GrowthRequest(
                    group.getName(),
                    shapes.apply(group),
                    open,
                    indexes(tasks),
                    nodes(List.copyOf(tasks.values())),
                    beside(group.getTopology()),
                    beside(spec.getTopology()),
                    true));
        });
        return requests;
    }

    /** A spare is useful only in the domain where the tasks actually run. */
    private static Topology beside(Topology tasks) {
        Topology.Builder beside = tasks.toBuilder().clearSliceTasks().clearSliceLevel();
        if (tasks.getSliceTasks() > 0) {
            beside.setPack(tasks.getSliceLevel());
        }
        if (beside.getPack().equals(Spreads.NODE) && !tasks.getRequired()) {
            // A spare on the task's own node would be lost with it.
            beside.clearPack();
        }
        return beside.setRequired(!beside.getPack().isEmpty()).build();
    }

    private NavigableMap<Integer, String> members(TaskGroup group) {
        TreeMap<Integer, String> members = new TreeMap<>();
        joined.stream()
                .filter(task -> task.group().equals(group.getName()))
                .forEach(task -> members.put(task.index(), task.node()));
        return members;
    }

    private SortedMap<Integer, Integer> indexes(SortedMap<Integer, String> members) {
        TreeMap<Integer, Integer> nodes = new TreeMap<>();
        members.forEach((index, node) -> indexOf.apply(node).ifPresent(at -> nodes.put(index, at)));
        return nodes;
    }

    private NodeSet nodes(List<String> names) {
        return NodeSet.of(names.stream()
                .flatMapToInt(name -> indexOf.apply(name).stream())
                .toArray());
    }
}
