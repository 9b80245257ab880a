package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.List;

/**
 * The placement of one task.
 *
 * @param index the task's rank in its group; the spares follow from the group's count on, slice after slice
 */
public record TaskPlacement(String group, int index, ScoredPlacement place) {
    /** Returns the nodes of these tasks. */
    public static NodeSet nodes(List<TaskPlacement> tasks) {
        return NodeFiller.nodes(tasks.stream().map(TaskPlacement::place).toList());
    }
}
