package io.surestate.scheduler.service;

import io.surestate.api.v1.ScalingPolicy;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Scales one service with its load: up at once, and down to the highest need of the last {@code downDelay}. That time
 * counts only while every ready replica has a reading, and begins again under a new leader. Not thread-safe.
 */
final class LoadScaler {
    /** Keeps a rounding error from adding a replica. */
    private static final double TOLERANCE = 1e-9;

    private OptionalLong lastReadingMillis = OptionalLong.empty();
    private long countedMillis;

    /**
     * Maps each number of replicas to the counted time at which it was last needed. The highest number is the last
     * answer.
     */
    private final NavigableMap<Integer, Long> needs = new TreeMap<>();

    /** Returns the total load of the ready replicas, or empty if there are none or one has no reading. */
    static OptionalDouble load(List<ObservedReplica> replicas) {
        List<OptionalDouble> readings = replicas.stream()
                .filter(ObservedReplica::isReady)
                .map(ObservedReplica::load)
                .toList();
        return readings.isEmpty() || readings.stream().anyMatch(OptionalDouble::isEmpty)
                ? OptionalDouble.empty()
                : OptionalDouble.of(readings.stream()
                        .mapToDouble(OptionalDouble::getAsDouble)
                        .sum());
    }

    int desired(ScalingPolicy policy, int present, OptionalDouble load, long nowMillis) {
        countedMillis += nowMillis - lastReadingMillis.orElse(nowMillis);
        lastReadingMillis = load.isPresent() ? OptionalLong.of(nowMillis) : OptionalLong.empty();
        if (load.isEmpty()) {
            return present;
        }
        int need = (int) Math.max(
                policy.getMin(),
                Math.min(policy.getMax(), Math.ceil(load.getAsDouble() / policy.getTarget() - TOLERANCE)));
        if (needs.isEmpty() || needs.lastKey() != present) {
            needs.clear();
            needs.put(present, countedMillis);
        }
        needs.put(need, countedMillis);
        needs.values().removeIf(needed -> countedMillis - needed >= policy.getDownDelayMillis());
        return needs.lastKey();
    }
}
