package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.DeviceChoice;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import java.util.random.RandomGenerator;

/** Chooses any node on which the task fits, each with the same probability. */
public record RandomPolicy(RandomGenerator random) implements Policy {

    /**
     * The greatest of n draws, raised to the n-th power, is distributed like one draw. A node with many choices is
     * therefore no more likely than others.
     */
    @Override
    public double score(Shape shape, NodeRow node, DeviceChoice choice) {
        return Math.pow(random.nextDouble(), choice.alternatives());
    }

    @Override
    public boolean cacheable() {
        return false;
    }
}
