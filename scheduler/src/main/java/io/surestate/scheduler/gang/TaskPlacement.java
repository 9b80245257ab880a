package io.surestate.scheduler.gang;

import io.surestate.scheduler.placer.ScoredPlacement;

/**
 * The placement of one task.
 *
 * @param index the task's rank in its group; from the group's count on: its spares, slice after slice
 */
public record TaskPlacement(String group, int index, ScoredPlacement place) {}
