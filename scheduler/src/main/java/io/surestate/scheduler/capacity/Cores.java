package io.surestate.scheduler.capacity;

/** Tracks the free CPU of a node, and chooses the cores for a task. Amounts are in millicores. Not thread-safe. */
sealed interface Cores permits FlatCores, ExactCores {
    /** Returns the total of all cores. */
    long capacityMilli();

    /** Returns the free total, however it is fragmented over the cores. */
    long freeMilli();

    /** Returns whether the free cores can serve a request of this size. */
    boolean fits(long milli);

    /** Returns whether the free cores of one NUMA node can serve a request of this size. */
    boolean fitsIn(long milli, int numaNode);

    /**
     * Chooses the core shares for a request that {@link #fits}, preferring the given NUMA node. It does not take them.
     */
    CoreShares choose(long milli, int numaNode);

    /** Takes the core shares of a fit for a sign of -1, and releases them for 1. It throws if a free amount would leave its range. */
    void change(Fit fit, int sign);

    /**
     * Returns a summary of the free cores. Two instances of one class and capacity that have the same key answer
     * {@link #fits} alike.
     */
    long fitKey();
}
