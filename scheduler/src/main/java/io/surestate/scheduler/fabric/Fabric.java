package io.surestate.scheduler.fabric;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import io.surestate.api.field.Spreads;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Domain;
import io.surestate.scheduler.capacity.NodeSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The topology tree over node indices. It has the levels that the nodes declare, to any depth, and a node may lack
 * some. It is invalid once indices change. Immutable.
 */
public final class Fabric {
    /** This level needs no declaration, and has one domain for each node. */
    public static final String NODE = Spreads.NODE;

    /** This level stands for the innermost domain of each node, whatever its level is called. */
    public static final String LEAF = "";

    private final int nodes;
    private final List<String> levels;
    /** Holds the domains of each level, outermost first. */
    private final List<List<FabricDomain>> domains = new ArrayList<>();
    /** Holds, for each level and node, the position of the node's domain in that level's list, or -1 if it has none. */
    private final List<int[]> domainOf = new ArrayList<>();
    /** Holds each node's position in the order of paths. */
    private final int[] rank;

    private final List<FabricDomain> singleNodes;

    /** Holds the innermost domains. The nodes without any domain count as one more. */
    private final List<FabricDomain> leaves;

    private final int[] leafOf;

    private Fabric(List<List<Domain>> paths) {
        nodes = paths.size();
        levels = levels(paths);
        singleNodes = IntStream.range(0, nodes)
                .mapToObj(node -> new FabricDomain(NODE, NODE + "=" + node, NodeSet.range(node, node + 1)))
                .toList();
        for (String level : levels) {
            index(level, paths);
        }
        Map<String, List<Integer>> byPath = new TreeMap<>();
        for (int node = 0; node < nodes; node++) {
            byPath.computeIfAbsent(DomainNames.text(paths.get(node)), _ -> new ArrayList<>())
                    .add(node);
        }
        leafOf = new int[nodes];
        leaves = domains(LEAF, byPath, leafOf);
        rank = new int[nodes];
        int next = 0;
        for (int node : Iterables.concat(byPath.values())) {
            rank[node] = next++;
        }
    }

    /** Builds the tree from each node's domains, outermost first. */
    public static Fabric of(List<List<Domain>> paths) {
        return new Fabric(paths);
    }

    /** Orders the levels. One is inside another if some node lists it later, and levels of equal depth sort by name. */
    private static List<String> levels(List<List<Domain>> paths) {
        Map<String, Integer> depth = new TreeMap<>();
        for (List<Domain> path : paths) {
            for (int i = 0; i < path.size(); i++) {
                depth.merge(path.get(i).getLevel(), i, Math::max);
            }
        }
        return depth.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    private void index(String level, List<List<Domain>> paths) {
        Map<String, List<Integer>> members = new TreeMap<>();
        for (int node = 0; node < nodes; node++) {
            List<Domain> path = paths.get(node);
            for (int i = 0; i < path.size(); i++) {
                if (path.get(i).getLevel().equals(level)) {
                    members.computeIfAbsent(DomainNames.text(path.subList(0, i + 1)), _ -> new ArrayList<>())
                            .add(node);
                }
            }
        }
        int[] of = new int[nodes];
        Arrays.fill(of, -1);
        domains.add(domains(level, members, of));
        domainOf.add(of);
    }

    /** Makes the domains from the nodes of each path, and writes the position of each node's domain into the array. */
    private static List<FabricDomain> domains(String level, Map<String, List<Integer>> members, int[] of) {
        List<FabricDomain> list = new ArrayList<>();
        members.forEach((path, indices) -> {
            indices.forEach(node -> of[node] = list.size());
            list.add(new FabricDomain(level, path, NodeSet.of(Ints.toArray(indices))));
        });
        return List.copyOf(list);
    }

    /** Returns the path of a node's domain of one level, if it has one. */
    public static Optional<String> path(List<Domain> path, String level) {
        int depth = path.stream().map(Domain::getLevel).toList().indexOf(level);
        return depth < 0 ? Optional.empty() : Optional.of(DomainNames.text(path.subList(0, depth + 1)));
    }

    /** Returns the levels, outermost first. */
    public List<String> levels() {
        return levels;
    }

    public boolean has(String level) {
        return levels.contains(level);
    }

    /** Returns whether nodes declare the level, or it needs no declaration. */
    public boolean knows(String level) {
        return has(level) || level.equals(NODE);
    }

    /** Returns the domains of a level in the order of their paths. An unknown level has none. */
    public List<FabricDomain> domains(String level) {
        if (has(level)) {
            return domains.get(levels.indexOf(level));
        }
        if (level.equals(LEAF)) {
            return leaves;
        }
        return level.equals(NODE) ? singleNodes : List.of();
    }

    /** Returns the domains of a level, cut down to the nodes in a scope. */
    public List<FabricDomain> domains(String level, NodeSet scope) {
        if (scope.size() == nodes) {
            return domains(level);
        }
        if (level.equals(NODE) && !has(NODE)) {
            return scope.stream().mapToObj(singleNodes::get).toList();
        }
        List<FabricDomain> all = domains(level);
        List<FabricDomain> parts = new ArrayList<>();
        scope.groupBy(node -> domainOf(level, node))
                .tailMap(0)
                .forEach((at, part) ->
                        parts.add(new FabricDomain(level, all.get(at).path(), part)));
        return Collections.unmodifiableList(parts);
    }

    /** Splits each of these sets of nodes into its domains of a level. */
    public List<NodeSet> split(String level, List<NodeSet> scopes) {
        return scopes.stream()
                .flatMap(scope -> domains(level, scope).stream())
                .map(FabricDomain::nodes)
                .toList();
    }

    /** Returns the position of the node's domain in {@link #domains(String)}, or -1 if it has none. */
    public int domainOf(String level, int node) {
        if (has(level)) {
            return domainOf.get(levels.indexOf(level))[node];
        }
        if (level.equals(LEAF)) {
            return leafOf[node];
        }
        return level.equals(NODE) ? node : -1;
    }

    /** Returns whether there are innermost domains to choose from. */
    public boolean hasChoice() {
        return leaves.size() > 1;
    }

    /** Returns whether the node declares any domain. */
    public boolean isInDomain(int node) {
        return !leaves.get(leafOf[node]).path().isEmpty();
    }

    /** Counts the innermost domains of these nodes. */
    public int span(IntStream members) {
        return (int) members.map(node -> leafOf[node]).distinct().count();
    }

    /** Returns all nodes of the domains of a level in which these nodes lie. */
    public NodeSet around(String level, NodeSet members) {
        return NodeSet.of(members.stream()
                .map(node -> domainOf(level, node))
                .filter(at -> at >= 0)
                .distinct()
                .flatMap(at -> domains(level).get(at).nodes().stream())
                .toArray());
    }

    /** Returns the levels whose domains contain those of this one, outermost first. */
    public List<String> above(String level) {
        if (has(level)) {
            return levels.subList(0, levels.indexOf(level));
        }
        return level.equals(LEAF) && !levels.isEmpty() ? levels.subList(0, levels.size() - 1) : levels;
    }

    /** Returns this level, followed by those outside it. */
    public List<String> outwards(String level) {
        return Stream.concat(Stream.of(level), above(level).reversed().stream()).toList();
    }

    /**
     * Returns the node's position in the order of paths and then indices, so that adjacent ranks are near each other in
     * the fabric.
     */
    public int rank(int node) {
        return rank[node];
    }

    /**
     * Counts the steps up the tree until both nodes are in one domain. That is 0 for the same node, 1 within an
     * innermost domain, and one more than the number of levels if they share none.
     */
    public int distance(int one, int other) {
        if (one == other) {
            return 0;
        }
        for (int depth = levels.size() - 1; depth >= 0; depth--) {
            int[] of = domainOf.get(depth);
            if (of[one] >= 0 && of[one] == of[other]) {
                return levels.size() - depth;
            }
        }
        return levels.size() + 1;
    }
}
