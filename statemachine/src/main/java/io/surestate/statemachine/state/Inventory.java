package io.surestate.statemachine.state;

import io.surestate.api.v1.Node;

/**
 * Identifies the hardware of all nodes, for caches of what follows from it. All states share one instance until a node comes, goes, or
 * changes its spec, its state or its record as a member of a pool. Thread-safe.
 */
public final class Inventory {
    private final ShortNamesCache shortNames;

    Inventory() {
        this(new ShortNamesCache());
    }

    private Inventory(ShortNamesCache shortNames) {
        this.shortNames = shortNames;
    }

    ShortNamesCache shortNames() {
        return shortNames;
    }

    /** Returns the inventory of the state in which the second node replaces the first. */
    Inventory after(Node before, Node now) {
        return before.getSpec().equals(now.getSpec())
                        && before.getStatus().getState() == now.getStatus().getState()
                        && before.getStatus()
                                .getPoolMember()
                                .equals(now.getStatus().getPoolMember())
                ? this
                : new Inventory(shortNames.after(before.getSpec(), now.getSpec()));
    }
}
