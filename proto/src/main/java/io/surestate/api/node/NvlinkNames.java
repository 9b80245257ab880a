package io.surestate.api.node;

import io.surestate.api.Names;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses a name for each discovered NVLink domain, whose id is too long to read. The name does not depend on the state of any
 * node, so it stays when a node fails. Pure.
 */
public final class NvlinkNames {
    /** With this label on any of its nodes, an operator names an NVLink domain. */
    public static final String LABEL = "surestate.io/nvlink-name";

    private static final String RACK = "rack";
    private static final String PREFIX = "nvl-";

    /** The group is what comes before a host's own number, such as {@code r07} in {@code r07-t12}. */
    private static final Pattern STEM = Pattern.compile("(.*\\d)\\D+\\d+\\D*");

    /** A domain takes the first of these names that no other domain has or would get from the same rule. */
    private static final List<Function<List<Node>, Optional<String>>> RULES = List.of(
            NvlinkNames::labelled,
            NvlinkNames::enclosingRack,
            NvlinkNames::sharedStem,
            nodes -> Optional.of(PREFIX + host(first(nodes))),
            nodes -> Optional.of(PREFIX + first(nodes)));

    private NvlinkNames() {}

    /** Says why a value of {@link #LABEL} cannot be a name. */
    public static Optional<String> problem(String value) {
        return Names.labelProblem("label " + LABEL, value)
                .or(() -> Optional.of(Names.message(
                                "label " + LABEL,
                                value,
                                "a name that does not begin with " + PREFIX + ", as those of unnamed racks do"))
                        .filter(any -> value.startsWith(PREFIX)));
    }

    /** Maps ids to names. It omits a domain for which every rule gives the name of another. */
    static Map<String, String> of(Collection<Node> nodes) {
        Map<String, List<Node>> unnamed = new TreeMap<>();
        Set<String> taken = new TreeSet<>();
        for (Node node : nodes) {
            String id = Supernodes.nvlinkDomain(node.getSpec());
            if (!id.isEmpty()) {
                unnamed.computeIfAbsent(id, first -> new ArrayList<>()).add(node);
            }
        }
        taken.addAll(unnamed.keySet());
        unnamed.keySet().removeIf(id -> !Supernodes.isDiscovered(id));
        Map<String, String> names = new TreeMap<>();
        for (Function<List<Node>, Optional<String>> rule : RULES) {
            Map<String, List<String>> claims = new TreeMap<>();
            unnamed.forEach((id, members) -> rule.apply(members)
                    .ifPresent(name -> claims.computeIfAbsent(name, first -> new ArrayList<>())
                            .add(id)));
            claims.forEach((name, ids) -> {
                if (taken.add(name) && ids.size() == 1) {
                    names.put(ids.get(0), name);
                    unnamed.remove(ids.get(0));
                }
            });
        }
        return names;
    }

    /** The most frequent value counts, so that a tray which brings the label of another rack renames nothing. */
    private static Optional<String> labelled(List<Node> nodes) {
        return mostFrequent(
                nodes.stream()
                        .flatMap(node -> node.getSpec().getLabelsList().stream())
                        .filter(label -> label.getKey().equals(LABEL))
                        .map(Label::getValue)
                        .filter(value -> problem(value).isEmpty()),
                1);
    }

    private static Optional<String> enclosingRack(List<Node> nodes) {
        List<String> racks = nodes.stream()
                .flatMap(node -> node.getSpec().getDomainsList().stream())
                .filter(domain -> domain.getLevel().equals(RACK))
                .map(Domain::getName)
                .distinct()
                .toList();
        return racks.size() == 1 ? Optional.of(racks.get(0)) : Optional.empty();
    }

    private static Optional<String> sharedStem(List<Node> nodes) {
        return mostFrequent(
                nodes.stream()
                        .map(node -> STEM.matcher(host(node.getName())))
                        .filter(Matcher::matches)
                        .map(matcher -> matcher.group(1)),
                nodes.size() / 2 + 1);
    }

    private static Optional<String> mostFrequent(Stream<String> values, int countMin) {
        Map<String, Integer> counts = new TreeMap<>();
        values.forEach(value -> counts.merge(value, 1, Integer::sum));
        return counts.entrySet().stream()
                .filter(entry -> entry.getValue() >= countMin)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    /** A shorter name comes first, so that {@code n9} precedes {@code n10}. */
    private static String first(List<Node> nodes) {
        return Collections.min(
                nodes.stream().map(Node::getName).toList(),
                Comparator.comparingInt(String::length).thenComparing(String::compareTo));
    }

    private static String host(String node) {
        int dot = node.indexOf('.');
        return dot < 0 ? node : node.substring(0, dot);
    }
}
