package io.surestate.scheduler.placer;

import io.surestate.scheduler.capacity.Fit;

/**
 * A scored placement of one task.
 *
 * @param node index in the capacity
 * @param fit what it takes there
 * @param score what the policy gave for it
 */
public record ScoredPlacement(int node, Fit fit, double score) {}
