package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.ClusterCapacity;
import java.util.random.RandomGenerator;

/** Makes a fresh policy, which has learned nothing, for one cluster. */
@FunctionalInterface
public interface PolicyFactory {
    /**
     * Creates a policy.
     *
     * @param capacity the nodes on which it will place, which it only reads
     * @param random the source for randomized policies
     */
    Policy create(ClusterCapacity capacity, RandomGenerator random);
}
