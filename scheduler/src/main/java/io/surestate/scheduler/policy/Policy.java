package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.DeviceChoice;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;

/**
 * Scores the placement of a task on a node with a given choice of devices, and is called only for what fits. The
 * highest score wins. Ties go to the lowest node name, and then to the tightest choice. Not thread-safe.
 *
 * <p>Scores are cached per shape and node. A score may therefore depend only on the shape, the row's free amounts and
 * held tasks, the choice and the policy's {@link #trainingCount}. A policy that cannot promise that overrides
 * {@link #cacheable}. Round the score if rounding errors could decide between equal nodes.
 */
public interface Policy {

    /** Returns a finite score, of which higher is better. */
    double score(Shape shape, NodeRow node, DeviceChoice choice);

    /**
     * Notifies the policy that a task of this shape was placed. A policy learns from nothing else.
     */
    default void observe(Shape shape) {}

    /** Counts how often the policy has been trained, after which the scores of unchanged nodes may differ. */
    default long trainingCount() {
        return 0;
    }

    /** Returns whether scores may be cached. If not, every decision scores every node. */
    default boolean cacheable() {
        return true;
    }
}
