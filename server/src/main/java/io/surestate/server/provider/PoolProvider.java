package io.surestate.server.provider;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Switches nodes on and off. Calls block for at most the time limit, come one at a time, and may be repeated. */
public interface PoolProvider {
    /**
     * Nodes to switch.
     *
     * @param idempotencyKey the same if the call is repeated for any of these nodes, also by another leader
     * @param force for a removal: an orderly shutdown is of no use, or has had its time
     */
    record Request(String pool, List<String> nodes, String idempotencyKey, boolean force) {
        public Request {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * The nodes that a provider cannot start now.
     *
     * @param message its reason; may be empty
     */
    record NoCapacity(Set<String> nodes, String message) {
        public static final NoCapacity NONE = new NoCapacity(Set.of(), "");

        public NoCapacity {
            nodes = Set.copyOf(nodes);
        }
    }

    /** The nodes of a pool that are known to run, at least those among the given ones. */
    Set<String> list(String pool, List<String> nodes) throws IOException;

    /** Begins to start nodes, except those for which there is no capacity. */
    NoCapacity add(Request request) throws IOException;

    /** Begins to stop nodes. */
    void remove(Request request) throws IOException;

    /** Those of the given nodes that are known to be off. */
    Set<String> status(String pool, List<String> nodes) throws IOException;
}
