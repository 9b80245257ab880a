package io.surestate.statemachine.state;

import io.surestate.api.node.DomainNames;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.NodeSpec;
import java.util.Collection;
import java.util.Optional;

/**
 * Computes the short names of the domains when they are first read. All states share one instance until a node comes, goes, or
 * changes its domains or labels. Thread-safe, since threads that race compute the same result.
 */
final class ShortNamesCache {
    private volatile Optional<ShortNames> names = Optional.empty();

    ShortNames of(Collection<NodeEntry> nodes) {
        if (names.isEmpty()) {
            names = Optional.of(
                    new DomainNames(nodes.stream().map(NodeEntry::node).toList()).shortNames());
        }
        return names.orElseThrow();
    }

    /** Returns the cache for the state in which a node has the second spec instead of the first. */
    ShortNamesCache after(NodeSpec before, NodeSpec now) {
        return before.getDomainsList().equals(now.getDomainsList())
                        && before.getLabelsList().equals(now.getLabelsList())
                ? this
                : new ShortNamesCache();
    }
}
