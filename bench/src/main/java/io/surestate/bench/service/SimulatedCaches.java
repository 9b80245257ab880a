package io.surestate.bench.service;

import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.view.NodeSignals;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Models the caches of nodes, which each hold some data sets of one size, and evict the least recently used. Not thread-safe. */
final class SimulatedCaches implements NodeSignals {
    private final int capacity;
    private final long copyMillis;

    /** Holds, for each node, when each of its copies is complete, the least recently used first. */
    private final Map<String, LinkedHashMap<String, Long>> byNode = new TreeMap<>();

    SimulatedCaches(int capacity, long copyMillis) {
        this.capacity = capacity;
        this.copyMillis = copyMillis;
    }

    /** Notes that a task uses a data set now, and returns when the node's copy is complete. */
    long use(String node, String id, long nowMillis) {
        LinkedHashMap<String, Long> copies = byNode.computeIfAbsent(node, first -> new LinkedHashMap<>());
        long complete = Objects.requireNonNullElse(copies.remove(id), nowMillis + copyMillis);
        copies.put(id, complete);
        if (copies.size() > capacity) {
            copies.remove(copies.keySet().iterator().next());
        }
        return complete;
    }

    @Override
    public Set<String> holdersOf(String dataSetId) {
        return byNode.entrySet().stream()
                .filter(node -> node.getValue().containsKey(dataSetId))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    @Override
    public Set<Rule> pressure(String node) {
        return Set.of();
    }

    @Override
    public Telemetry of(String node) {
        return Telemetry.getDefaultInstance();
    }
}
