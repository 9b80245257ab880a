package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.ClusterCapacity;
import java.util.random.RandomGenerator;

/** Makes a fresh policy, which has learned nothing, for one cluster. */
@FunctionalInterface
public interface PolicyFactory {
    /**
     * Makes one.
     *
     * @param capacity what the policy will place on; the policy only reads it
     * @param random for policies that draw
     */
    Policy create(ClusterCapacity capacity, RandomGenerator random);
}
