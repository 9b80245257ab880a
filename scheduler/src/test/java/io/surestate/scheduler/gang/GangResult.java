package io.surestate.scheduler.gang;

import java.util.List;

/** The result of a gang placement search. Immutable. */
sealed interface GangResult {
    /** The placed tasks, by group and rank; their resources are taken from the capacity. */
    record Placed(List<TaskPlacement> tasks) implements GangResult {
        public Placed {
            tasks = List.copyOf(tasks);
        }
    }

    /**
     * The gang does not fit, and nothing is taken.
     *
     * @param reason tells users the constraint that holds it back and the smallest change that would help
     */
    record Waits(String reason) implements GangResult {}
}
