package io.surestate.scheduler;

import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.filter.BackfillFilter;
import io.surestate.scheduler.filter.NodeFilters;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The nodes and cluster-wide resources that a gang may use. Immutable; compared by identity, so keep an instance to reuse it. */
public final class NodeScope {
    public static final NodeScope ALL = new NodeScope(node -> true, Set.of());

    private final Predicate<NodeRow> nodes;
    private final Set<String> withheld;

    private NodeScope(Predicate<NodeRow> nodes, Set<String> withheld) {
        this.nodes = nodes;
        this.withheld = withheld;
    }

    /** Returns the scope that all of these filters allow. */
    public static NodeScope of(List<NodeFilter> filters) {
        NodeScope scope = ALL;
        for (NodeFilter filter : filters) {
            scope = scope.with(filter);
        }
        return scope;
    }

    /** Returns the scope of all nodes outside these reservation windows. */
    public static NodeScope outside(List<Window> closed) {
        return of(NodeFilters.ofJob(closed, Set.of(), Optional.empty()));
    }

    boolean allows(NodeRow node) {
        return nodes.test(node);
    }

    Set<String> withheld() {
        return withheld;
    }

    /** Returns the part of this scope that the filter also allows. */
    public NodeScope with(NodeFilter filter) {
        Set<String> names = new TreeSet<>(withheld);
        names.addAll(filter.withheld());
        return new NodeScope(nodes.and(filter::allows), names);
    }

    /** Narrows a search to some nodes by name. A constraint that needs an explanation is a {@link NodeFilter} instead. */
    public NodeScope filter(Predicate<String> allowed) {
        return new NodeScope(nodes.and(node -> allowed.test(node.name())), withheld);
    }

    public NodeScope without(PlacementView.Reserved reserved) {
        return reserved.equals(PlacementView.Reserved.NOTHING)
                ? this
                : with(new BackfillFilter("another job", reserved.nodes(), reserved.consumables()));
    }
}
