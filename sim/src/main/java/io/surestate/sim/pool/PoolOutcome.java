package io.surestate.sim.pool;

/**
 * The result of one replay.
 *
 * @param nodeHours for which nodes were powered, from their start until they were off
 * @param waste the part of that in which a node held nothing
 * @param unusedProcessors the part of the powered processors' time that no job held
 * @param starts of nodes
 * @param unusedStarts the starts after which the node ran no job
 */
public record PoolOutcome(
        double nodeHours,
        double waste,
        double unusedProcessors,
        double meanWaitSeconds,
        long starts,
        long unusedStarts) {}
