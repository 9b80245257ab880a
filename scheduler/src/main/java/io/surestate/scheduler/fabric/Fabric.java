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
 * The topology tree over node indices. Levels are those that the nodes declare, to any depth; a node may lack some.
 * Immutable; invalid once indices change.
 */
public final class Fabric {
    /** A level for {@code spread} that needs no declaration: each node is a domain of it. */
    public static final String NODE = "node";

    private final int nodes;
    private final List<String> levels;
    /** By depth. */
    private final List<List<FabricDomain>> domains = new ArrayList<>();
    /** By depth: the domain of each node, by position in that level's list; -1 = none. */
    private final List<int[]> domainOf = new ArrayList<>();
    /** Each node's position when sorted by path. */
    private final int[] rank;

    private Fabric(List<List<Domain>> paths) {
        nodes = paths.size();
        levels = levels(paths);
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

    /** A level is inside another if some node lists it later; unordered levels sort by name. */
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

    /** Outermost first. */
    public List<String> levels() {
        return levels;
    }

    public boolean has(String level) {
        return levels.contains(level);
    }

    /** The domains of a level by path; none of an unknown level. */
    public List<FabricDomain> domains(String level) {
        if (has(level)) {
            return domains.get(levels.indexOf(level));
        }
        return IntStream.range(0, level.equals(NODE) ? nodes : 0)
                .mapToObj(node -> new FabricDomain(NODE, NODE + "=" + node, NodeSet.range(node, node + 1)))
                .toList();
    }

    /** The domains of a level, cut down to the nodes in a scope. */
    public List<FabricDomain> domains(String level, NodeSet scope) {
        if (scope.size() == nodes) {
            return domains(level);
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

    /** The position in {@link #domains(String)} of the node's domain; -1 if it has none. */
    public int domainOf(String level, int node) {
        if (has(level)) {
            return domainOf.get(levels.indexOf(level))[node];
        }
        return level.equals(NODE) ? node : -1;
    }

    /** Levels from that one outwards, itself first. */
    public List<String> outwards(String level) {
        List<String> outer = new ArrayList<>(levels.subList(0, levels.indexOf(level) + 1));
        Collections.reverse(outer);
        return outer;
    }

    /** Sorts nodes so that neighbours in rank are neighbours in the fabric: by path, then by index. */
    public int rank(int node) {
        return rank[node];
    }

    /** Steps up the tree until both nodes are in one domain: 0 = the same node, 1 = one innermost domain, levels + 1 = nothing in common. */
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
