package io.surestate.scheduler;

import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.filter.BackfillFilter;
import io.surestate.scheduler.filter.NodeFilters;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The nodes and cluster-wide resources that a gang may use. Immutable; compared by identity, so keep an instance to reuse it. */
public final class NodeScope {
    public static final NodeScope ALL = new NodeScope(List.of(), Optional.empty(), List.of(), Set.of());

    private final List<Predicate<NodeRow>> tests;

    /** These two name nodes, so that a scope with few of them costs no look at each node. */
    private final Optional<Set<String>> only;

    private final List<Set<String>> excluded;
    private final Set<String> withheld;

    private NodeScope(
            List<Predicate<NodeRow>> tests,
            Optional<Set<String>> only,
            List<Set<String>> excluded,
            Set<String> withheld) {
        this.tests = tests;
        this.only = only;
        this.excluded = excluded;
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
        return of(NodeFilters.ofJob(closed, Set.of(), List.of()));
    }

    /** Returns its nodes among {@code all} those of the capacity. */
    NodeSet nodesOf(ClusterCapacity capacity, NodeSet all) {
        NodeSet nodes = only.map(capacity::indicesOf).orElse(all);
        for (Set<String> names : excluded) {
            nodes = nodes.without(capacity.indicesOf(names));
        }
        for (Predicate<NodeRow> test : tests) {
            nodes = nodes.filter(node -> test.test(capacity.node(node)));
        }
        return nodes;
    }

    private static <T> List<T> plus(List<T> list, T more) {
        return Stream.concat(list.stream(), Stream.of(more)).toList();
    }

    Set<String> withheld() {
        return withheld;
    }

    /** Returns the part of this scope that the filter also allows. */
    public NodeScope with(NodeFilter filter) {
        Set<String> names = new TreeSet<>(withheld);
        names.addAll(filter.withheld());
        return filter instanceof BackfillFilter backfill
                ? new NodeScope(tests, only, plus(excluded, backfill.reserved()), names)
                : new NodeScope(plus(tests, filter::allows), only, excluded, names);
    }

    /**
     * Narrows a search to some nodes by name. A constraint that needs an explanation is a {@link NodeFilter} instead. The test is not
     * asked about the empty rows that the scheduler keeps for nodes which have left its view, so it may look each name up.
     */
    public NodeScope filter(Predicate<String> allowed) {
        return new NodeScope(
                plus(tests, node -> node.hasAnything() && allowed.test(node.name())), only, excluded, withheld);
    }

    /** Narrows a search to these nodes. */
    public NodeScope within(Set<String> names) {
        return only.isPresent()
                ? filter(names::contains)
                : new NodeScope(tests, Optional.of(names), excluded, withheld);
    }

    public NodeScope without(PlacementView.Reserved reserved) {
        return reserved.equals(PlacementView.Reserved.NOTHING)
                ? this
                : with(new BackfillFilter("another job", reserved.nodes(), reserved.consumables()));
    }
}
