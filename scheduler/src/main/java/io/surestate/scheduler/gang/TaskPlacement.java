package io.surestate.scheduler.gang;

import io.surestate.scheduler.placer.ScoredPlacement;

/**
 * The placement of one task.
 *
 * @param index the task's rank in its group; the spares follow from the group's count on, slice after slice
 */
public record TaskPlacement(String group, int index, ScoredPlacement place) {}
