package io.surestate.scheduler.service;

import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.ScalingPolicy;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Scales one service with its load: up at once, to twice the ready replicas at most, and down to the highest need of the last {@code downDelay}. That time
 * counts only while every replica has a reading, and begins again under a new leader. Not thread-safe.
 */
final class LoadScaler {
    /** Keeps a rounding error from adding a replica. */
    private static final double TOLERANCE = 1e-9;

    /** A small service may grow by this many replicas, though that more than doubles it. */
    private static final int STEP_MIN = 4;

    private OptionalLong lastReadingMillis = OptionalLong.empty();
    private long countedMillis;

    /**
     * Maps each number of replicas to the counted time at which it was last needed. The highest number is the last
     * answer.
     */
    private final NavigableMap<Integer, Long> needs = new TreeMap<>();

    /**
     * The load of the replicas that are ready or were.
     *
     * @param total of those that have a reading
     * @param complete whether there are any, and all have one
     */
    record Load(double total, boolean complete, int ready) {
        static Load of(List<ObservedReplica> replicas) {
            List<OptionalDouble> readings = replicas.stream()
                    .filter(one -> one.isReady() || one.is(ReplicaState.REPLICA_STATE_UNREADY))
                    .map(ObservedReplica::load)
                    .toList();
            return new Load(
                    readings.stream().mapToDouble(reading -> reading.orElse(0)).sum(),
                    !readings.isEmpty() && readings.stream().allMatch(OptionalDouble::isPresent),
                    (int) replicas.stream().filter(ObservedReplica::isReady).count());
        }
    }

    int desired(ScalingPolicy policy, int present, Load load, long nowMillis) {
        countedMillis += nowMillis - lastReadingMillis.orElse(nowMillis);
        lastReadingMillis = load.complete() ? OptionalLong.of(nowMillis) : OptionalLong.empty();
        // A queue grows while new replicas load, and would ask for ever more of them.
        int most = Math.min(policy.getMax(), Math.max(present, load.ready() + Math.max(load.ready(), STEP_MIN)));
        int need = (int) Math.max(
                policy.getMin(), Math.min(most, Math.ceil(load.total() / policy.getTarget() - TOLERANCE)));
        if (!load.complete() && need <= present) {
            return present;
        }
        if (needs.isEmpty() || needs.lastKey() != present) {
            needs.clear();
            needs.put(present, countedMillis);
        }
        needs.put(need, countedMillis);
        needs.values().removeIf(needed -> countedMillis - needed >= policy.getDownDelayMillis());
        return needs.lastKey();
    }
}
