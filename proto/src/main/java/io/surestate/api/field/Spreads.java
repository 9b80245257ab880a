package io.surestate.api.field;

import io.surestate.api.v1.Topology;
import java.util.OptionalInt;

/** Reads how a group is spread. Apply uses this too. Pure. */
public final class Spreads {
    /** This level needs no declaration, and has one domain for each node. */
    public static final String NODE = "node";

    private Spreads() {}

    /** Returns whether the group is spread over domains, and not only over nodes. */
    public static boolean isOverDomains(Topology topology) {
        return !topology.getSpread().isEmpty() && !topology.getSpread().equals(NODE);
    }

    /** Returns the most tasks that the group may have on one node, if it is spread over nodes. */
    public static OptionalInt perNodeMax(Topology topology) {
        return topology.getSpread().equals(NODE)
                ? OptionalInt.of(Math.max(1, topology.getMaxPerDomain()))
                : OptionalInt.empty();
    }
}
