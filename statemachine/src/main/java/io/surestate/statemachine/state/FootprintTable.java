package io.surestate.statemachine.state;

import io.surestate.api.access.Portals;
import org.pcollections.TreePMap;

/** Sums up the live jobs of each principal. Only admission on the leader reads it, and no decision of apply. Immutable. */
public final class FootprintTable {
    static final FootprintTable EMPTY = new FootprintTable(TreePMap.empty(), Footprint.NONE);

    private final TreePMap<String, Footprint> byPrincipal;
    private final Footprint total;

    private FootprintTable(TreePMap<String, Footprint> byPrincipal, Footprint total) {
        this.byPrincipal = byPrincipal;
        this.total = total;
    }

    public Footprint total() {
        return total;
    }

    public Footprint of(String principal) {
        return byPrincipal.getOrDefault(Portals.credentialHolder(principal), Footprint.NONE);
    }

    FootprintTable with(JobEntry entry) {
        return plus(Portals.credentialHolder(entry.job().getPrincipal()), Footprint.of(entry));
    }

    FootprintTable without(JobEntry entry) {
        return plus(
                Portals.credentialHolder(entry.job().getPrincipal()),
                Footprint.of(entry).negated());
    }

    private FootprintTable plus(String principal, Footprint more) {
        Footprint sum = of(principal).plus(more);
        return new FootprintTable(
                sum.jobs() == 0 ? byPrincipal.minus(principal) : byPrincipal.plus(principal, sum), total.plus(more));
    }
}
