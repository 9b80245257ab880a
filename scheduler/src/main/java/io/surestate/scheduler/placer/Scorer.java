package io.surestate.scheduler.placer;

import io.surestate.scheduler.capacity.DeviceChoice;
import io.surestate.scheduler.capacity.DeviceChoices;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.policy.Policy;

/**
 * Finds the best choice of devices for a shape on one node under a policy. An instance is reused between calls. Not
 * thread-safe.
 */
final class Scorer {
    /** A node on which the shape does not fit has this score. */
    static final double UNFIT = Double.NEGATIVE_INFINITY;

    private final Policy policy;
    private final DeviceChoices choices = new DeviceChoices();
    private final DeviceChoice best = new DeviceChoice();

    Scorer(Policy policy) {
        this.policy = policy;
    }

    /** Returns the score of the best choice, or {@link #UNFIT}, and keeps that choice for {@link #choice}. */
    double score(Shape shape, NodeRow node) {
        if (!node.fitsBesideDevices(shape)) {
            return UNFIT;
        }
        int count = choices.find(shape, node);
        double highest = UNFIT;
        int chosen = -1;
        for (int i = 0; i < count; i++) {
            double score = policy.score(shape, node, choices.get(i));
            if (score > highest) {
                highest = score;
                chosen = i;
            }
        }
        if (chosen >= 0) {
            best.copyFrom(choices.get(chosen));
        }
        return highest;
    }

    /** Returns the choice of the last call that did not end in {@link #UNFIT}. */
    DeviceChoice choice() {
        return best;
    }
}
