package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.fabric.FabricDomain;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Places all tasks and spares of one group on a set of candidate nodes, or none. Groups without topology constraints
 * follow the gang's arrangement.
 */
final class GroupSearch {
    private final ClusterCapacity capacity;
    private final Placer placer;
    private final Fabric fabric;
    private final GroupRequest group;
    private final TaskCapacity count;
    private final Arrangement arrangement;

    GroupSearch(
            ClusterCapacity capacity,
            Placer placer,
            Fabric fabric,
            GroupRequest group,
            NodeSet scope,
            Arrangement arrangement) {
        this.capacity = capacity;
        this.placer = placer;
        this.fabric = fabric;
        this.group = group;
        this.count = new TaskCapacity(capacity, group, scope);
        this.arrangement = arrangement;
    }

    /** Places all tasks and spares of the group in the scope, or none. */
    Optional<List<ScoredPlacement>> in(NodeSet scope) {
        for (NodeSet narrower : new CandidateDomains(fabric, count).of(group.topology(), scope, group.places())) {
            List<ScoredPlacement> placements = fill(narrower);
            if (placements.size() == group.places()) {
                return Optional.of(placements);
            }
            placer.undo(placements);
        }
        return Optional.empty();
    }

    private List<ScoredPlacement> fill(NodeSet scope) {
        Topology topology = group.topology();
        if (topology.getSliceTasks() > 0) {
            return slices(scope, topology);
        }
        if (!topology.getSpread().isEmpty()) {
            return spread(scope, topology);
        }
        if (arrangement == Arrangement.NEAR || !topology.getPack().isEmpty()) {
            return near(scope, 0, group.places());
        }
        return arrangement == Arrangement.APART ? apart(scope) : take(scope, group.places());
    }

    /** Places tasks in the policy's order. */
    private List<ScoredPlacement> take(NodeSet scope, int tasks) {
        return scope.size() < capacity.size()
                ? placer.placeUpTo(group.shape(), tasks, scope)
                : placer.placeUpTo(group.shape(), tasks);
    }

    /** Packs into the innermost domain that fits all; otherwise into the fewest outermost domains, recursively. */
    private List<ScoredPlacement> near(NodeSet scope, int depth, int tasks) {
        List<String> levels = fabric.levels();
        for (int inner = levels.size() - 1; inner >= depth; inner--) {
            Optional<FabricDomain> tightest = fabric.domains(levels.get(inner), scope).stream()
                    .filter(domain -> count.in(domain.nodes()) >= tasks)
                    .min(Comparator.comparingLong(domain -> count.in(domain.nodes())));
            if (tightest.isPresent()) {
                List<ScoredPlacement> placements = take(tightest.get().nodes(), tasks);
                if (placements.size() == tasks) {
                    return placements;
                }
                placer.undo(placements);
            }
        }
        if (depth == levels.size()) {
            return take(scope, tasks);
        }
        List<ScoredPlacement> placements = new ArrayList<>();
        for (FabricDomain domain : fewest(mostFreeFirst(levels.get(depth), scope), tasks)) {
            int rest = tasks - placements.size();
            placements.addAll(near(domain.nodes(), depth + 1, (int) Math.min(rest, count.in(domain.nodes()))));
        }
        // The rest goes to nodes that are in no domain of this level.
        placements.addAll(take(scope, tasks - placements.size()));
        return placements;
    }

    /** Returns the fewest domains that fit this many tasks: largest first, then the tightest fit for the rest. */
    private List<FabricDomain> fewest(List<FabricDomain> mostFreeFirst, long tasks) {
        List<FabricDomain> left = new ArrayList<>(mostFreeFirst);
        List<FabricDomain> chosen = new ArrayList<>();
        long rest = tasks;
        while (rest > 0 && !left.isEmpty()) {
            long wanted = rest;
            FabricDomain next = left.stream()
                    .filter(domain -> count.in(domain.nodes()) >= wanted)
                    .reduce((larger, smaller) -> smaller)
                    .orElse(left.get(0));
            left.remove(next);
            chosen.add(next);
            rest -= count.in(next.nodes());
        }
        return chosen;
    }

    private List<ScoredPlacement> slices(NodeSet scope, Topology topology) {
        int size = topology.getSliceTasks() + group.spares();
        List<ScoredPlacement> placements = new ArrayList<>();
        for (FabricDomain domain : mostFreeFirst(topology.getSliceLevel(), scope)) {
            long slices = Math.min(count.in(domain.nodes()), group.places() - placements.size()) / size;
            Map<Integer, Integer> tasksByNode = new TreeMap<>();
            for (long slice = 0; slice < slices; slice++) {
                List<ScoredPlacement> one = group.slicedTasksPerNode().isPresent()
                        ? takeNodeByNode(domain.nodes(), size, tasksByNode)
                        : take(domain.nodes(), size);
                if (one.size() < size) {
                    placer.undo(one);
                    break;
                }
                placements.addAll(one);
            }
        }
        return placements;
    }

    /** Fills one node after another up to the group's limit per node, and counts the tasks in {@code tasksByNode}. */
    private List<ScoredPlacement> takeNodeByNode(NodeSet scope, int tasks, Map<Integer, Integer> tasksByNode) {
        int most = group.slicedTasksPerNode().orElseThrow();
        List<ScoredPlacement> placements = new ArrayList<>();
        while (placements.size() < tasks) {
            List<ScoredPlacement> best = take(scope.filter(node -> tasksByNode.getOrDefault(node, 0) < most), 1);
            if (best.isEmpty()) {
                break;
            }
            int node = best.get(0).node();
            int room = Math.min(most - tasksByNode.getOrDefault(node, 0), tasks - placements.size());
            List<ScoredPlacement> more = take(NodeSet.of(node), room - 1);
            placements.addAll(best);
            placements.addAll(more);
            tasksByNode.merge(node, 1 + more.size(), Integer::sum);
        }
        return placements;
    }

    /** Places tasks round-robin over the domains, up to the maximum per domain. */
    private List<ScoredPlacement> spread(NodeSet scope, Topology topology) {
        // A node that is a domain of its own gets nothing if the task does not fit there, so it need not be sorted.
        boolean byNode = topology.getSpread().equals(Fabric.NODE) && !fabric.has(Fabric.NODE);
        List<FabricDomain> domains =
                mostFreeFirst(topology.getSpread(), byNode ? placer.candidates(group.shape(), scope) : scope);
        List<ScoredPlacement> placements = new ArrayList<>();
        for (int round = 0; round < Math.max(1, topology.getMaxPerDomain()); round++) {
            for (FabricDomain domain : domains) {
                if (placements.size() == group.places()) {
                    return placements;
                }
                placements.addAll(take(domain.nodes(), 1));
            }
        }
        return placements;
    }

    /**
     * Places tasks round-robin over the innermost domains, emptiest first, or over the nodes if there is at most one
     * domain.
     */
    private List<ScoredPlacement> apart(NodeSet scope) {
        List<NodeSet> parts = fabric.levels().stream()
                .map(level -> mostFreeFirst(level, scope))
                .filter(domains -> domains.size() > 1)
                .reduce((outer, inner) -> inner)
                .map(domains -> domains.stream().map(FabricDomain::nodes).toList())
                .orElseGet(() -> scope.stream().mapToObj(NodeSet::of).toList());
        List<ScoredPlacement> placements = new ArrayList<>();
        int before = -1;
        while (placements.size() < group.places() && placements.size() > before) {
            before = placements.size();
            for (NodeSet part : parts) {
                placements.addAll(take(part, Math.min(1, group.places() - placements.size())));
            }
        }
        // The rest goes to nodes that are in no domain of this level.
        placements.addAll(take(scope, group.places() - placements.size()));
        return placements;
    }

    private List<FabricDomain> mostFreeFirst(String level, NodeSet scope) {
        return fabric.domains(level, scope).stream()
                .sorted(Comparator.comparingLong(domain -> -count.in(domain.nodes())))
                .toList();
    }
}
