package io.surestate.scheduler.queue;

import java.util.Map;
import java.util.TreeMap;

/** An index of pending jobs by width and length, to check quickly whether any could start. Not thread-safe. */
public final class WaitingSizes {
    /** Counts the jobs by their processors, and then by their predicted run time. */
    private final TreeMap<Integer, TreeMap<Long, Integer>> counts = new TreeMap<>();

    void add(int processors, long seconds) {
        counts.computeIfAbsent(processors, absent -> new TreeMap<>()).merge(seconds, 1, Integer::sum);
    }

    void remove(int processors, long seconds) {
        TreeMap<Long, Integer> ofWidth = counts.getOrDefault(processors, new TreeMap<>());
        ofWidth.computeIfPresent(seconds, (same, count) -> count == 1 ? null : count - 1);
        if (ofWidth.isEmpty()) {
            counts.remove(processors);
        }
    }

    /**
     * Returns whether any job has at most {@code free} processors, and either ends within {@code seconds} or has at
     * most {@code spare} processors.
     */
    boolean any(int free, long seconds, long spare) {
        for (Map.Entry<Integer, TreeMap<Long, Integer>> ofWidth :
                counts.headMap(free, true).entrySet()) {
            if (ofWidth.getKey() <= spare || ofWidth.getValue().firstKey() <= seconds) {
                return true;
            }
        }
        return false;
    }
}
