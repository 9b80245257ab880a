package io.surestate.agent.cache;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the tasks that keep each entry of a cache from eviction. Thread-safe. */
public final class Pins {
    private final Map<String, Integer> counts = new ConcurrentHashMap<>();

    public void add(String id) {
        counts.merge(id, 1, Integer::sum);
    }

    public void remove(String id) {
        counts.computeIfPresent(id, (same, count) -> count == 1 ? null : count - 1);
    }

    public boolean contains(String id) {
        return counts.containsKey(id);
    }
}
