package io.surestate.sim.driver;

import io.surestate.api.v1.GangPlacement;

/** Stands in for the program of one job in a {@link ReplayDriver}. The cluster's clock has the time of each call. */
@FunctionalInterface
public interface SimulatedJob {
    /** This run time leaves it to the replay to call {@link ReplayDriver#finish}. */
    long UNTIL_FINISHED = Long.MAX_VALUE;

    /** Begins a run on these nodes, and returns how many milliseconds it takes unless it is preempted. */
    long start(GangPlacement gang);

    /** Reports that the run was cut short, and that the job waits again. */
    default void preempted() {}

    /** Reports that the job has left the cluster, because its run is over or it was cancelled. */
    default void ended() {}
}
