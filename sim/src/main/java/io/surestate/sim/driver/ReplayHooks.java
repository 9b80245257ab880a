package io.surestate.sim.driver;

/** Lets a replay measure the cluster, or run a controller beside the scheduler, at each step of a {@link ReplayDriver}. */
public interface ReplayHooks {
    ReplayHooks NONE = new ReplayHooks() {};

    /** Reports that the cluster stays as it is now for this long. */
    default void elapsing(long millis) {}

    /** Reports that the scheduler has done all that it can at this time. */
    default void afterPass() {}

    /**
     * Returns when the next pass runs if nothing happens before, or {@link Long#MAX_VALUE} if none does.
     *
     * @param proposed the time that the driver would choose
     */
    default long wakeMillis(long proposed) {
        return proposed;
    }
}
