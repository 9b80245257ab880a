package io.surestate.scheduler.placer;

import io.surestate.scheduler.pool.Fit;

/**
 * A scored placement of one task.
 *
 * @param node index in the pool
 * @param fit what it takes there
 * @param score what the policy gave for it
 */
public record ScoredPlacement(int node, Fit fit, double score) {}
