package io.surestate.api;

import io.surestate.api.v1.Task;
import java.util.List;
import java.util.function.LongSupplier;

/** Tells a step of the wall clock from time that has passed. */
public final class ClockSteps {
    /** The two clocks may drift apart by this much without a step of the wall clock. */
    private static final long DRIFT_MILLIS = 2_000;

    private ClockSteps() {}

    /**
     * Returns how far the wall clock was stepped forward during a period in which tasks ran. Cluster time takes no step, but it pauses
     * while no server leads, and only an agent's measurement shows that the tasks ran on.
     *
     * @param byWallMillis is the length of the period by the wall clock
     * @param byClusterMillis is its length in cluster time
     * @param measuredMillis gives the longest time for which a task was measured, and is asked only if the clocks disagree
     */
    public static long within(long byWallMillis, long byClusterMillis, LongSupplier measuredMillis) {
        return Math.abs(byWallMillis - byClusterMillis) <= DRIFT_MILLIS
                ? 0
                : byWallMillis - Math.max(byClusterMillis, Math.min(byWallMillis, measuredMillis.getAsLong()));
    }

    /** Returns the longest time for which one of these tasks was measured. */
    public static long measuredMillis(List<Task> tasks) {
        return tasks.stream()
                .mapToLong(task -> task.getUsage().getMeasuredMillis())
                .max()
                .orElse(0);
    }
}
