package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Places all tasks and spares of one group on a set of candidate nodes, or none. Groups without topology constraints
 * follow the gang's arrangement. Single use.
 */
final class GroupSearch {
    private final SearchParts parts;
    private final Fabric fabric;
    private final GangRequest gang;
    private final GroupRequest group;
    private final NodeSet own;
    private final NodeFiller nodes;
    private final DomainFiller domains;

    /** @param own nodes in the domains that the gang has or will have */
    GroupSearch(SearchParts parts, GangRequest gang, GroupRequest group, NodeSet own) {
        this.parts = parts;
        this.fabric = parts.fabric();
        this.gang = gang;
        this.group = group;
        this.own = own;
        this.nodes = new NodeFiller(parts, group.shape(), group.topology());
        this.domains = new DomainFiller(parts, nodes, !gang.greedy());
    }

    /** Places all tasks and spares of the group in the scope, or none. Adjacent ranks are close together in the tree. */
    Optional<List<TaskPlacement>> in(NodeSet scope) {
        if (group.places() > 1 && !TaskCapacity.mayHold(parts.capacity(), group, nodes.candidates(scope))) {
            return Optional.empty();
        }
        for (NodeSet narrower : new CandidateDomains(parts, nodes, group.places(), own).of(group.topology(), scope)) {
            List<ScoredPlacement> placements = fill(narrower);
            if (placements.size() == group.places()) {
                return Optional.of(ranked(placements));
            }
            nodes.undo(placements);
        }
        return Optional.empty();
    }

    private List<ScoredPlacement> fill(NodeSet scope) {
        Topology topology = group.topology();
        if (topology.getSliceTasks() > 0) {
            return slices(scope, topology);
        }
        if (!topology.getSpread().isEmpty() && (!nodes.isLimited() || gang.greedy())) {
            return spread(scope, topology);
        }
        boolean alone = group.places() == 1 && own.size() == 0;
        if (!alone && gang.packs(group)) {
            return gang.greedy() ? nearUnevenly(scope) : near(scope);
        }
        if (group.places() > 1 && gang.arrangement() == Arrangement.APART) {
            return apart(scope);
        }
        return anywhere(scope, group.places());
    }

    private List<ScoredPlacement> anywhere(NodeSet scope, int tasks) {
        return gang.greedy() ? nodes.take(scope, tasks) : domains.anywhere(scope, tasks);
    }

    /** Prefers domains that also hold the spares, but never splits the tasks further for their sake. */
    private List<ScoredPlacement> near(NodeSet scope) {
        if (group.spares() == 0) {
            return domains.near(scope, group.count(), own);
        }
        List<DomainRoom> rooms = domains.rooms(Fabric.LEAF, scope, 1);
        boolean together = DomainRoom.total(rooms) >= group.places()
                && DomainRoom.fewest(rooms, group.places()) == DomainRoom.fewest(rooms, group.count());
        NodeSet chosen =
                together ? DomainShare.domains(parts.chooser().choose(rooms, Fabric.LEAF, group.places(), own)) : own;
        List<ScoredPlacement> placements = new ArrayList<>(domains.near(scope, group.count(), chosen));
        placements.addAll(domains.near(scope, group.spares(), NodeFiller.nodes(placements)));
        return placements;
    }

    /** Fills the largest domains, and gives the rest to the smallest one that holds it. */
    private List<ScoredPlacement> nearUnevenly(NodeSet scope) {
        List<DomainRoom> rooms = DomainRoom.largestFirst(domains.rooms(Fabric.LEAF, scope, 1));
        int filled = Math.min(rooms.size(), DomainRoom.fewest(rooms, group.places()) - 1);
        List<ScoredPlacement> placements = domains.largestFirst(rooms.subList(0, filled), 1, group.places());
        int rest = group.places() - placements.size();
        rooms.stream()
                .skip(filled)
                .filter(room -> room.tasks() >= rest)
                .min(Comparator.comparingLong(DomainRoom::tasks))
                .ifPresent(room -> placements.addAll(nodes.take(room.nodes(), rest)));
        placements.addAll(domains.near(scope, group.places() - placements.size(), NodeSet.NONE));
        return placements;
    }

    private List<ScoredPlacement> slices(NodeSet scope, Topology topology) {
        int size = topology.getSliceTasks() + group.spares();
        List<DomainRoom> rooms = domains.rooms(topology.getSliceLevel(), scope, size);
        if (DomainRoom.total(rooms) < group.places()) {
            return List.of();
        }
        return gang.greedy()
                ? domains.largestFirst(rooms, size, group.places())
                : domains.fill(rooms, topology.getSliceLevel(), size, group.places(), own);
    }

    /** Places tasks round-robin over the domains, up to the maximum per domain. */
    private List<ScoredPlacement> spread(NodeSet scope, Topology topology) {
        return roundRobin(inOrder(topology.getSpread(), scope), Math.max(1, topology.getMaxPerDomain()));
    }

    /** Places tasks round-robin over the innermost domains, or over the nodes if there is at most one domain. */
    private List<ScoredPlacement> apart(NodeSet scope) {
        List<ScoredPlacement> placements = roundRobin(
                fabric.levels().stream()
                        .map(level -> inOrder(level, scope))
                        .filter(some -> some.size() > 1)
                        .reduce((outer, inner) -> inner)
                        .orElseGet(() -> nodes.candidates(scope).stream()
                                .mapToObj(NodeSet::of)
                                .toList()),
                group.places());
        // The rest goes to nodes that are in no domain of this level.
        placements.addAll(nodes.take(scope, group.places() - placements.size()));
        return placements;
    }

    private List<NodeSet> inOrder(String level, NodeSet scope) {
        return gang.greedy()
                ? DomainRoom.largestFirst(domains.rooms(level, scope, 1)).stream()
                        .map(DomainRoom::nodes)
                        .toList()
                : parts.chooser().holding(nodes, fabric.split(level, List.of(scope)), 1, NodeSet.NONE);
    }

    private List<ScoredPlacement> roundRobin(List<NodeSet> scopes, int rounds) {
        List<ScoredPlacement> placements = new ArrayList<>();
        int before = -1;
        for (int round = 0; round < rounds && placements.size() > before; round++) {
            before = placements.size();
            for (int at = 0; at < scopes.size() && placements.size() < group.places(); at++) {
                placements.addAll(anywhere(scopes.get(at), 1));
            }
        }
        return placements;
    }

    /** An elastic group loses its last ranks first, so these lie in the domains where it has least. */
    private void sort(List<ScoredPlacement> placements) {
        String level = group.topology().getSliceTasks() > 0 ? group.topology().getSliceLevel() : Fabric.LEAF;
        Map<Integer, Integer> sizes = new TreeMap<>();
        if (group.fewest() < group.count()) {
            placements.forEach(one -> sizes.merge(fabric.domainOf(level, one.node()), 1, Integer::sum));
        }
        placements.sort(Comparator.comparingInt(
                        (ScoredPlacement one) -> -sizes.getOrDefault(fabric.domainOf(level, one.node()), 0))
                .thenComparingInt(one -> fabric.rank(one.node())));
    }

    private List<TaskPlacement> ranked(List<ScoredPlacement> placements) {
        List<ScoredPlacement> ordered = new ArrayList<>(placements);
        // Without slices, the spares are those that were placed last.
        sort(ordered.subList(0, group.topology().getSliceTasks() > 0 ? ordered.size() : group.count()));
        // The last ranks of each slice are its spares; the slices of one domain are adjacent.
        int size = group.slice();
        int together = size + group.spares();
        List<TaskPlacement> tasks = new ArrayList<>(ordered.size());
        for (int at = 0; at < ordered.size(); at++) {
            int slice = at / together;
            int within = at % together;
            int index = within < size ? slice * size + within : group.count() + slice * group.spares() + within - size;
            tasks.add(new TaskPlacement(group.name(), index, ordered.get(at)));
        }
        return tasks;
    }
}
