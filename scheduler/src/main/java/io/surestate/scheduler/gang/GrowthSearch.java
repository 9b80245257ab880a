package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.fabric.FabricDomain;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Places as many additional tasks of a running gang as fit, within its topology constraints and close to its other
 * tasks. A slice is completed whole or not at all. It belongs to the capacity's thread, and is invalid once the indices
 * change.
 */
public final class GrowthSearch {
    private final ClusterCapacity capacity;
    private final Placer placer;
    private final Fabric fabric;

    public GrowthSearch(ClusterCapacity capacity, Placer placer, Fabric fabric) {
        this.capacity = capacity;
        this.placer = placer;
        this.fabric = fabric;
    }

    /**
     * Places the tasks, and takes their resources from the capacity.
     *
     * @param allowed the nodes that may be taken
     */
    public List<TaskPlacement> place(GrowthRequest request, NodeSet allowed) {
        NodeSet scope = bound(request, allowed);
        List<TaskPlacement> tasks = new ArrayList<>();
        if (request.topology().getSliceTasks() > 0) {
            slices(request)
                    .forEach((slice, open) -> tasks.addAll(slice(request, slice, open, left(request, scope, tasks))));
        } else {
            List<ScoredPlacement> placements = request.topology().getSpread().isEmpty()
                    ? near(request, request.open().size(), scope)
                    : spread(request, scope);
            for (int i = 0; i < placements.size(); i++) {
                tasks.add(new TaskPlacement(request.name(), request.open().get(i), placements.get(i)));
            }
        }
        return tasks;
    }

    /** Under a limit per node, a slice stays off the nodes that earlier slices have just filled. */
    private static NodeSet left(GrowthRequest request, NodeSet scope, List<TaskPlacement> placed) {
        if (request.topology().getSpread().isEmpty()) {
            return scope;
        }
        NodeSet filled =
                NodeSet.of(placed.stream().mapToInt(task -> task.place().node()).toArray());
        return NodeSet.of(scope.stream().filter(node -> !filled.contains(node)).toArray());
    }

    /** Returns the nodes that the topology constraints of group and gang allow, given where the gang runs. */
    private NodeSet bound(GrowthRequest request, NodeSet allowed) {
        NodeSet ofGang = bound(allowed, request.gangTopology(), request.gangNodes());
        NodeSet ofGroup = NodeSet.of(
                request.joined().values().stream().mapToInt(Integer::intValue).toArray());
        return bound(ofGang, request.topology(), ofGroup.size() == 0 ? request.gangNodes() : ofGroup);
    }

    private NodeSet bound(NodeSet scope, Topology topology, NodeSet present) {
        return Stream.of(topology.getWithin(), topology.getRequired() ? topology.getPack() : "")
                .filter(fabric::has)
                .reduce(scope, (left, level) -> intersection(left, around(level, present)), GrowthSearch::intersection);
    }

    /** Returns all nodes of the domains of a level that these nodes lie in. */
    private NodeSet around(String level, NodeSet present) {
        List<FabricDomain> domains = fabric.domains(level);
        return NodeSet.of(present.stream()
                .map(node -> fabric.domainOf(level, node))
                .filter(at -> at >= 0)
                .distinct()
                .flatMap(at -> domains.get(at).nodes().stream())
                .toArray());
    }

    private static NodeSet intersection(NodeSet one, NodeSet other) {
        return NodeSet.of(one.stream().filter(other::contains).toArray());
    }

    /** Tries the gang's domains from the innermost level outwards, then all candidates. */
    private List<ScoredPlacement> near(GrowthRequest request, int tasks, NodeSet scope) {
        List<ScoredPlacement> placements = new ArrayList<>();
        for (int depth = fabric.levels().size() - 1; depth >= 0 && placements.size() < tasks; depth--) {
            NodeSet nearer = intersection(scope, around(fabric.levels().get(depth), request.gangNodes()));
            placements.addAll(placer.placeUpTo(request.shape(), tasks - placements.size(), nearer));
        }
        placements.addAll(placer.placeUpTo(request.shape(), tasks - placements.size(), scope));
        return placements;
    }

    /** Fills the domains with the fewest tasks of the group first, up to the maximum per domain. */
    private List<ScoredPlacement> spread(GrowthRequest request, NodeSet scope) {
        String level = request.topology().getSpread();
        int most = Math.max(1, request.topology().getMaxPerDomain());
        int[] there = new int[fabric.domains(level).size()];
        request.joined().values().stream()
                .mapToInt(node -> fabric.domainOf(level, node))
                .filter(at -> at >= 0)
                .forEach(at -> there[at]++);
        List<ScoredPlacement> placements = new ArrayList<>();
        for (int round = 0; round < most; round++) {
            int rounds = round;
            IntStream.range(0, there.length).filter(at -> there[at] == rounds).forEach(at -> {
                NodeSet nodes =
                        intersection(scope, fabric.domains(level).get(at).nodes());
                List<ScoredPlacement> one = placer.placeUpTo(
                        request.shape(), Math.min(1, request.open().size() - placements.size()), nodes);
                there[at] += one.size();
                placements.addAll(one);
            });
        }
        return placements;
    }

    private static Map<Integer, List<Integer>> slices(GrowthRequest request) {
        TreeMap<Integer, List<Integer>> slices = new TreeMap<>();
        for (int index : request.open()) {
            slices.computeIfAbsent(index / request.topology().getSliceTasks(), unused -> new ArrayList<>())
                    .add(index);
        }
        return slices;
    }

    private List<TaskPlacement> slice(GrowthRequest request, int slice, List<Integer> open, NodeSet scope) {
        int size = request.topology().getSliceTasks();
        NodeSet present = NodeSet.of(request.joined().subMap(slice * size, (slice + 1) * size).values().stream()
                .mapToInt(Integer::intValue)
                .toArray());
        TaskCapacity count = new TaskCapacity(capacity, request.shape(), scope);
        String level = request.topology().getSliceLevel();
        boolean whole = present.size() > 0 || open.size() == size;
        List<NodeSet> domains = fabric.domains(level).stream()
                .map(candidate -> intersection(candidate.nodes(), scope))
                .filter(nodes -> present.stream().allMatch(nodes::contains))
                .filter(nodes -> count.in(nodes) >= open.size())
                .sorted(Comparator.comparingLong(count::in))
                .toList();
        if (!whole) {
            return List.of();
        }
        boolean limited = !request.topology().getSpread().isEmpty();
        for (NodeSet domain : limited ? domains : domains.subList(0, Math.min(1, domains.size()))) {
            List<ScoredPlacement> placements = limited
                    ? onOwnNodes(request, open.size(), domain)
                    : placer.placeUpTo(request.shape(), open.size(), domain);
            if (placements.size() == open.size()) {
                return IntStream.range(0, open.size())
                        .mapToObj(i -> new TaskPlacement(request.name(), open.get(i), placements.get(i)))
                        .toList();
            }
            placer.undo(placements);
        }
        return List.of();
    }

    /** Fills nodes to the group's limit of tasks per node, so that a slice keeps its number of nodes. */
    private List<ScoredPlacement> onOwnNodes(GrowthRequest request, int tasks, NodeSet domain) {
        int most = Math.max(1, request.topology().getMaxPerDomain());
        List<ScoredPlacement> placements = new ArrayList<>();
        for (int node : domain.stream().toArray()) {
            int wanted = Math.min(
                    tasks - placements.size(),
                    most - Collections.frequency(request.joined().values(), node));
            if (wanted > 0) {
                List<ScoredPlacement> there = placer.placeUpTo(request.shape(), wanted, NodeSet.of(new int[] {node}));
                if (there.size() == wanted) {
                    placements.addAll(there);
                } else {
                    placer.undo(there);
                }
            }
        }
        return placements;
    }
}
