package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Places as many additional tasks of a running gang as fit, within its topology constraints and close to its other
 * tasks. A slice is completed whole or not at all. It belongs to the capacity's thread, and is invalid once the indices
 * change.
 */
public final class GrowthSearch {
    private final SearchParts parts;
    private final Fabric fabric;

    public GrowthSearch(ClusterCapacity capacity, Placer placer, Fabric fabric) {
        this.parts = new SearchParts(capacity, placer, fabric);
        this.fabric = fabric;
    }

    /**
     * Places the tasks, and takes their resources from the capacity.
     *
     * @param allowed the nodes that may be taken
     */
    public List<TaskPlacement> place(GrowthRequest request, NodeSet allowed) {
        if (request.open().isEmpty()) {
            return List.of();
        }
        NodeFiller nodes = new NodeFiller(parts, request.shape(), request.topology());
        request.joined().values().forEach(nodes::count);
        NodeSet scope = bound(request, nodes, nodes.candidates(allowed));
        DomainFiller domains = new DomainFiller(parts, nodes, true);
        List<TaskPlacement> tasks = new ArrayList<>();
        if (request.topology().getSliceTasks() > 0) {
            slices(request, domains, scope, tasks);
        } else if (request.topology().getSpread().isEmpty() || nodes.isLimited()) {
            near(request, domains, scope, tasks);
        } else {
            assign(request, request.open(), spread(request, domains, scope), tasks);
        }
        tasks.sort(Comparator.comparingInt(TaskPlacement::index));
        return Collections.unmodifiableList(tasks);
    }

    /** Returns the nodes that the topology constraints of group and gang allow, given where the gang runs. */
    private NodeSet bound(GrowthRequest request, NodeFiller group, NodeSet allowed) {
        NodeSet ofGang = bound(allowed, request.gangTopology(), request.gangNodes());
        NodeSet ofGroup = nodes(request.joined().values().stream());
        if (ofGroup.size() > 0) {
            return bound(ofGang, request.topology(), ofGroup);
        }
        // A group that has lost all its nodes chooses its domain anew.
        List<String> levels = requiredLevels(request.topology());
        if (levels.isEmpty()) {
            return ofGang;
        }
        List<NodeSet> candidates = List.of(ofGang);
        for (String level : levels) {
            candidates = fabric.split(level, candidates);
        }
        return parts.chooser().holding(group, candidates, request.open().size(), request.gangNodes()).stream()
                .findFirst()
                .orElse(NodeSet.NONE);
    }

    /** The outer level comes first. */
    private List<String> requiredLevels(Topology topology) {
        return GroupRequest.requiredLevels(topology)
                .filter(fabric::knows)
                .toList()
                .reversed();
    }

    private NodeSet bound(NodeSet scope, Topology topology, NodeSet present) {
        NodeSet left = scope;
        for (String level : requiredLevels(topology)) {
            left = fabric.around(level, present).filter(left::contains);
        }
        return left;
    }

    /** Each run of missing ranks first tries the domains of the ranks before and after it. The rest is placed together. */
    private void near(GrowthRequest request, DomainFiller domains, NodeSet scope, List<TaskPlacement> tasks) {
        List<Integer> open = request.open();
        List<Integer> rest = new ArrayList<>();
        for (int from = 0, to = 1; to <= open.size(); to++) {
            if (to == open.size() || open.get(to) != open.get(to - 1) + 1) {
                NodeSet neighbors = nodes(Stream.of(open.get(from) - 1, open.get(to - 1) + 1)
                        .flatMap(index -> Stream.ofNullable(request.joined().get(index))));
                NodeSet beside = fabric.hasChoice()
                        ? fabric.around(Fabric.LEAF, neighbors).filter(scope::contains)
                        : NodeSet.NONE;
                List<ScoredPlacement> placements = near(request, domains, beside, to - from, neighbors);
                assign(request, open.subList(from, to), placements, tasks);
                rest.addAll(open.subList(from + placements.size(), to));
                from = to;
            }
        }
        assign(request, rest, near(request, domains, scope, rest.size(), request.gangNodes()), tasks);
    }

    /** Tasks first fill the gang's own nodes. A spare there would be lost with its tasks. */
    private static List<ScoredPlacement> near(
            GrowthRequest request, DomainFiller domains, NodeSet scope, int tasks, NodeSet close) {
        List<ScoredPlacement> placements = new ArrayList<>(
                request.spares() ? List.of() : domains.nodes().takeInUse(scope, request.gangNodes(), tasks));
        placements.addAll(domains.near(scope, tasks - placements.size(), close));
        return placements;
    }

    /** Fills the domains with the fewest tasks of the group first, up to the maximum per domain. */
    private List<ScoredPlacement> spread(GrowthRequest request, DomainFiller domains, NodeSet scope) {
        String level = request.topology().getSpread();
        int[] there = new int[fabric.domains(level).size()];
        request.joined().values().stream()
                .mapToInt(node -> fabric.domainOf(level, node))
                .filter(at -> at >= 0)
                .forEach(at -> there[at]++);
        List<NodeSet> ordered =
                parts.chooser().holding(domains.nodes(), fabric.split(level, List.of(scope)), 1, NodeSet.NONE);
        List<ScoredPlacement> placements = new ArrayList<>();
        for (int round = 0; round < Math.max(1, request.topology().getMaxPerDomain()); round++) {
            for (NodeSet nodes : ordered) {
                int at = fabric.domainOf(level, nodes.get(0));
                if (there[at] == round
                        && placements.size() < request.open().size()
                        && placements.addAll(domains.anywhere(nodes, 1))) {
                    there[at]++;
                }
            }
        }
        return placements;
    }

    /** Completes the slices that lack some tasks, and then places the missing slices together. */
    private void slices(GrowthRequest request, DomainFiller domains, NodeSet scope, List<TaskPlacement> tasks) {
        int size = request.topology().getSliceTasks();
        String level = request.topology().getSliceLevel();
        List<Integer> whole = new ArrayList<>();
        Map<Integer, List<Integer>> bySlice = new TreeMap<>();
        request.open()
                .forEach(index -> bySlice.computeIfAbsent(index / size, first -> new ArrayList<>())
                        .add(index));
        bySlice.forEach((slice, open) -> {
            NodeSet present = nodes(request.joined().subMap(slice * size, (slice + 1) * size).values().stream());
            if (open.size() == size) {
                whole.addAll(open);
            } else if (fabric.domains(level, present).size() == 1) {
                NodeSet inside =
                        fillable(domains.nodes(), fabric.around(level, present).filter(scope::contains), open.size());
                assign(
                        request,
                        open,
                        domains.fill(
                                domains.rooms(level, inside, open.size()), level, open.size(), open.size(), present),
                        tasks);
            }
        });
        List<DomainRoom> rooms = domains.rooms(level, fillable(domains.nodes(), scope, size), size);
        assign(request, whole, domains.fill(rooms, level, size, whole.size(), request.gangNodes()), tasks);
    }

    /** Under a limit per node, a slice takes only nodes that it can fill, so that it keeps its number of nodes. */
    private static NodeSet fillable(NodeFiller nodes, NodeSet scope, int tasks) {
        return nodes.isLimited() ? scope.filter(node -> nodes.fills(node, tasks)) : scope;
    }

    private static void assign(
            GrowthRequest request, List<Integer> indexes, List<ScoredPlacement> placements, List<TaskPlacement> tasks) {
        for (int i = 0; i < placements.size(); i++) {
            tasks.add(new TaskPlacement(request.name(), indexes.get(i), placements.get(i)));
        }
    }

    private static NodeSet nodes(Stream<Integer> indices) {
        return NodeSet.of(indices.mapToInt(Integer::intValue).toArray());
    }
}
