package io.surestate.scheduler.fabric;

import io.surestate.api.v1.Domain;
import io.surestate.scheduler.capacity.NodeSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The topology tree over node indices. It has the levels that the nodes declare, to any depth, and a node may lack
 * some. It is invalid once indices change. Immutable.
 */
public final class Fabric {
    /** This level for {@code spread} needs no declaration, and has one domain for each node. */
    public static final String NODE = "node";

    private final int nodes;
    private final List<String> levels;
    /** Holds the domains of each level, outermost first. */
    private final List<List<FabricDomain>> domains = new ArrayList<>();
    /** Holds, for each level and node, the position of the node's domain in that level's list, or -1 if it has none. */
    private final List<int[]> domainOf = new ArrayList<>();
    /** Holds each node's position in the order of paths. */
    private final int[] rank;

    private final List<FabricDomain> singleNodes;

    private Fabric(List<List<Domain>> paths) {
        nodes = paths.size();
        levels = levels(paths);
        singleNodes = IntStream.range(0, nodes)
                .mapToObj(node -> new FabricDomain(NODE, NODE + "=" + node, NodeSet.range(node, node + 1)))
                .toList();
        for (String level : levels) {
            index(level, paths);
        }
        Integer[] byPath = IntStream.range(0, nodes).boxed().toArray(Integer[]::new);
        Arrays.sort(byPath, Comparator.comparing((Integer node) -> path(paths.get(node))));
        rank = new int[nodes];
        for (int i = 0; i < nodes; i++) {
            rank[byPath[i]] = i;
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
                    members.computeIfAbsent(path(path.subList(0, i + 1)), unused -> new ArrayList<>())
                            .add(node);
                }
            }
        }
        int[] of = new int[nodes];
        Arrays.fill(of, -1);
        List<FabricDomain> list = new ArrayList<>();
        members.forEach((path, indices) -> {
            indices.forEach(node -> of[node] = list.size());
            list.add(new FabricDomain(
                    level,
                    path,
                    NodeSet.of(indices.stream().mapToInt(Integer::intValue).toArray())));
        });
        domains.add(List.copyOf(list));
        domainOf.add(of);
    }

    private static String path(List<Domain> path) {
        return String.join(
                "/",
                path.stream()
                        .map(step -> step.getLevel() + "=" + step.getName())
                        .toList());
    }

    /** Returns the levels, outermost first. */
    public List<String> levels() {
        return levels;
    }

    public boolean has(String level) {
        return levels.contains(level);
    }

    /** Returns the domains of a level in the order of their paths. An unknown level has none. */
    public List<FabricDomain> domains(String level) {
        if (has(level)) {
            return domains.get(levels.indexOf(level));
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
        return scope.stream()
                .map(node -> domainOf(level, node))
                .filter(at -> at >= 0)
                .sorted()
                .distinct()
                .mapToObj(all::get)
                .map(domain ->
                        new FabricDomain(level, domain.path(), domain.nodes().filter(scope::contains)))
                .toList();
    }

    /** Returns the position of the node's domain in {@link #domains(String)}, or -1 if it has none. */
    public int domainOf(String level, int node) {
        if (has(level)) {
            return domainOf.get(levels.indexOf(level))[node];
        }
        return level.equals(NODE) ? node : -1;
    }

    /** Returns this level, followed by those outside it. */
    public List<String> outwards(String level) {
        List<String> outer = new ArrayList<>(levels.subList(0, levels.indexOf(level) + 1));
        Collections.reverse(outer);
        return outer;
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
