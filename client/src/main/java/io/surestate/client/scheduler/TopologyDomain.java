package io.surestate.client.scheduler;

import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Domain;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stands for a rack, a hall or the whole cluster, whose level, name and path are empty. Its amounts are summed over its
 * nodes at each call. It belongs to the scheduler's thread.
 */
public final class TopologyDomain {
    private final Optional<TopologyDomain> parent;
    private final List<Domain> path;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<Domain, TopologyDomain> children = new LinkedHashMap<>();

    private TopologyDomain(Optional<TopologyDomain> parent, List<Domain> path) {
        this.parent = parent;
        this.path = path;
    }

    static TopologyDomain buildTree(List<Node> nodes) {
        TopologyDomain root = new TopologyDomain(Optional.empty(), List.of());
        for (Node node : nodes) {
            root.nodes.add(node);
            root.descend(node).forEach(domain -> domain.nodes.add(node));
        }
        return root;
    }

    /** Returns the domains on the node's path from this root, and creates those that are missing. */
    List<TopologyDomain> descend(Node node) {
        List<Domain> steps = node.message().getSpec().getDomainsList();
        List<TopologyDomain> found = new ArrayList<>();
        for (Domain step : steps) {
            TopologyDomain outer = found.isEmpty() ? this : found.get(found.size() - 1);
            found.add(outer.children.computeIfAbsent(
                    step, none -> new TopologyDomain(Optional.of(outer), steps.subList(0, found.size() + 1))));
        }
        return found;
    }

    Stream<TopologyDomain> walk() {
        return Stream.concat(Stream.of(this), children.values().stream().flatMap(TopologyDomain::walk));
    }

    public String level() {
        return path.isEmpty() ? "" : path.get(path.size() - 1).getLevel();
    }

    public String name() {
        return path.isEmpty() ? "" : path.get(path.size() - 1).getName();
    }

    /** Returns what tells it from all others, such as {@code hall=east/rack=r7}. */
    public String path() {
        return DomainNames.text(path);
    }

    /** Returns the levels of its path. */
    public Set<String> levels() {
        return path.stream().map(Domain::getLevel).collect(Collectors.toSet());
    }

    public Optional<TopologyDomain> parent() {
        return parent;
    }

    /** Returns the domains directly inside it, in the order of their first nodes. */
    public List<TopologyDomain> children() {
        return List.copyOf(children.values());
    }

    /** Returns the innermost domains inside it, or itself if it has no children. */
    public List<TopologyDomain> leaves() {
        return walk().filter(domain -> domain.children.isEmpty()).toList();
    }

    /** Returns the nodes in it that take tasks, by name. */
    public List<Node> nodes() {
        return Collections.unmodifiableList(nodes);
    }

    /** Returns what is free of all cores, in thousandths. */
    public long cpuMilli() {
        return nodes.stream().mapToLong(Node::cpuMilli).sum();
    }

    public long memoryBytes() {
        return nodes.stream().mapToLong(Node::memoryBytes).sum();
    }

    /** Returns what is free of all devices, in thousandths. */
    public long deviceMilli() {
        return nodes.stream().mapToLong(Node::deviceMilli).sum();
    }
}
