package io.surestate.server.subsystem.node.telemetry;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Knows which nodes have each data set, as their last heartbeats have said. The leader loop writes it, and any thread reads it. */
final class DataSetHolders {
    private final Map<String, List<String>> byNode = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> byId = new ConcurrentHashMap<>();

    /** Replaces the ids of a node's data sets. */
    void replace(String node, List<String> ids) {
        List<String> before = byNode.getOrDefault(node, List.of());
        if (before.equals(ids)) {
            return;
        }
        ids.forEach(id ->
                byId.computeIfAbsent(id, first -> ConcurrentHashMap.newKeySet()).add(node));
        for (String id : before) {
            if (!ids.contains(id)) {
                byId.computeIfPresent(id, (same, nodes) -> nodes.remove(node) && nodes.isEmpty() ? null : nodes);
            }
        }
        byNode.compute(node, (same, earlier) -> ids.isEmpty() ? null : List.copyOf(ids));
    }

    /** Returns a view that may change while it is read. */
    Set<String> of(String id) {
        return Collections.unmodifiableSet(byId.getOrDefault(id, Set.of()));
    }

    void forget() {
        byNode.clear();
        byId.clear();
    }
}
