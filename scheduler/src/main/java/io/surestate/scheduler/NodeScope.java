package io.surestate.scheduler;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The nodes and cluster-wide resources that a gang may use. Immutable; compared by identity, so keep an instance to reuse it. */
public final class NodeScope {
    public static final NodeScope ALL = new NodeScope(node -> true, Set.of());

    private final Predicate<String> nodes;
    private final Set<String> withheld;

    private NodeScope(Predicate<String> nodes, Set<String> withheld) {
        this.nodes = nodes;
        this.withheld = withheld;
    }

    public boolean allows(String node) {
        return nodes.test(node);
    }

    Set<String> withheld() {
        return withheld;
    }

    /** Only those of its nodes that pass the test. */
    public NodeScope filter(Predicate<String> allowed) {
        return new NodeScope(nodes.and(allowed), withheld);
    }

    public NodeScope without(PlacementView.Reserved reserved) {
        if (reserved.equals(PlacementView.Reserved.NOTHING)) {
            return this;
        }
        Set<String> names = new TreeSet<>(withheld);
        names.addAll(reserved.consumables());
        return new NodeScope(nodes.and(node -> !reserved.nodes().contains(node)), names);
    }
}
