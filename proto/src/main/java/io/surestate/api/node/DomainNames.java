package io.surestate.api.node;

import io.surestate.api.Names;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the nodes of a topology domain by its name. That is {@code r7}, {@code rack=r7}, or as much of a path such as {@code
 * hall=east/rack=r7} as tells the domain from all others. A discovered NVLink domain has both its id and a name from {@link
 * NvlinkNames}. Immutable.
 */
public final class DomainNames {
    private static final int SHOWN_MAX = 3;

    private final Map<List<Domain>, List<Node>> members = new LinkedHashMap<>();
    private final Map<String, Set<List<Domain>>> byName = new TreeMap<>();
    private final Map<String, List<Domain>> ofNode = new TreeMap<>();

    private final ShortNames shortNames;

    public DomainNames(List<Node> nodes) {
        for (Node node : nodes) {
            List<Domain> path = node.getSpec().getDomainsList();
            ofNode.put(node.getName(), path);
            for (int depth = 1; depth <= path.size(); depth++) {
                members.computeIfAbsent(path.subList(0, depth), first -> new ArrayList<>())
                        .add(node);
            }
        }
        members.keySet().forEach(path -> spellings(path).forEach(name -> index(name, path)));
        Map<String, String> byId = NvlinkNames.of(nodes);
        // A name that an agent declares keeps its meaning, whatever an NVLink domain is called.
        Set<String> declared = Set.copyOf(byName.keySet());
        for (List<Domain> path : members.keySet()) {
            spellings(renamed(path, byId)).stream()
                    .filter(name -> !declared.contains(name))
                    .forEach(name -> index(name, path));
        }
        Map<String, String> byPath = new TreeMap<>();
        for (List<Domain> path : members.keySet()) {
            spellings(renamed(path, byId)).stream()
                    .filter(name -> Set.of(path).equals(byName.get(name)))
                    .findFirst()
                    .ifPresent(name -> byPath.put(text(path), name));
        }
        shortNames = new ShortNames(byId, byPath);
    }

    /** Returns the ways to write a path, the shortest first. */
    private static List<String> spellings(List<Domain> path) {
        List<String> names = new ArrayList<>(List.of(path.get(path.size() - 1).getName()));
        for (int from = path.size() - 1; from >= 0; from--) {
            names.add(text(path.subList(from, path.size())));
        }
        return names;
    }

    private static List<Domain> renamed(List<Domain> path, Map<String, String> byId) {
        return path.stream()
                .map(step -> step.toBuilder()
                        .setName(byId.getOrDefault(step.getName(), step.getName()))
                        .build())
                .toList();
    }

    /** Returns the names under which people see the domains. A server has them ready in {@code ClusterState.shortNames}. */
    public ShortNames shortNames() {
        return shortNames;
    }

    private void index(String name, List<Domain> path) {
        byName.computeIfAbsent(name, first -> new LinkedHashSet<>()).add(path);
    }

    /** Returns whether a word in a list of nodes stands for a domain. No node's name has an equals sign. */
    public static boolean isDomain(String word) {
        return word.contains("=");
    }

    /** Says why this is not the name of exactly one domain. */
    public Optional<String> problem(String field, String name) {
        Set<List<Domain>> found = byName.getOrDefault(name, Set.of());
        if (found.size() == 1) {
            return Optional.empty();
        }
        if (members.isEmpty()) {
            return Optional.of(Names.message(field, name, "a domain, but no node is in one"));
        }
        return Optional.of(Names.message(
                field,
                name,
                found.isEmpty()
                        ? "a domain that ssctl topology show lists, such as " + examples(members.keySet())
                        : "one of the " + found.size() + " domains of that name, such as " + examples(found)));
    }

    /** Returns the nodes of the domain, or none if the name has a {@link #problem}. */
    public List<Node> nodes(String name) {
        Set<List<Domain>> found = byName.getOrDefault(name, Set.of());
        return found.size() == 1
                ? List.copyOf(members.getOrDefault(found.iterator().next(), List.of()))
                : List.of();
    }

    /** Returns the path of the domain, or an empty text if the name has a {@link #problem}. */
    public String path(String name) {
        Set<List<Domain>> found = byName.getOrDefault(name, Set.of());
        return found.size() == 1 ? text(found.iterator().next()) : "";
    }

    /** Returns the path of this node's innermost domain, which is empty if it has none. */
    public String innermost(String node) {
        return text(ofNode.getOrDefault(node, List.of()));
    }

    /** Returns the nodes of this node's innermost domain, or none if it is in no domain. */
    public List<Node> beside(String node) {
        return List.copyOf(members.getOrDefault(ofNode.getOrDefault(node, List.of()), List.of()));
    }

    /** Returns whether the node can be cordoned. The others are only described, and nothing is placed on them. */
    public static boolean takesCordon(Node node) {
        return node.getStatus().getState() != NodeState.NODE_STATE_PLANNED
                || node.getStatus().hasPoolMember();
    }

    private String examples(Set<List<Domain>> paths) {
        return paths.stream()
                .limit(SHOWN_MAX)
                .map(DomainNames::text)
                .map(shortNames::in)
                .collect(Collectors.joining(" or "));
    }

    /** Returns the path of a node's domain at this level, which is empty if it has none. Apply uses it. */
    public static String pathAt(Node node, String level) {
        List<Domain> path = node.getSpec().getDomainsList();
        for (int depth = 0; depth < path.size(); depth++) {
            if (path.get(depth).getLevel().equals(level)) {
                return text(path.subList(0, depth + 1));
            }
        }
        return "";
    }

    /** Returns the path of a node's innermost domain, which is empty if it has none. */
    public static String text(List<Domain> path) {
        StringJoiner text = new StringJoiner("/");
        for (Domain step : path) {
            text.add(step.getLevel() + "=" + step.getName());
        }
        return text.toString();
    }
}
