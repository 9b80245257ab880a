package io.surestate.scheduler.placer;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.policy.Policy;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** An LRU cache of rankings by shape, bounded by the number of scores. Not thread-safe. */
final class Rankings {
    /** The cache holds at most this many scores, of about 20 bytes each. */
    private static final int SCORES_MAX = 8 << 20;

    private static final int SHAPES_MIN = 16;
    private static final int SHAPES_MAX = 1_024;

    private final ClusterCapacity capacity;
    private final Policy policy;
    private final Scorer scorer;
    private final SequencedMap<Shape, Ranking> byShape = new LinkedHashMap<>(16, 0.75f, true);

    Rankings(ClusterCapacity capacity, Policy policy, Scorer scorer) {
        this.capacity = capacity;
        this.policy = policy;
        this.scorer = scorer;
    }

    /** Returns the ranking of a shape, and rebuilds it if it is missing or stale. */
    Ranking of(Shape shape) {
        Ranking known = byShape.get(shape);
        if (known != null && known.isCurrent(policy.trainingCount())) {
            return known;
        }
        Ranking made = new Ranking(capacity, scorer, shape, policy.trainingCount());
        byShape.put(shape, made);
        int shapesMax = Math.clamp(SCORES_MAX / Math.max(1, capacity.size()), SHAPES_MIN, SHAPES_MAX);
        while (byShape.size() > shapesMax) {
            byShape.pollFirstEntry();
        }
        return made;
    }
}
