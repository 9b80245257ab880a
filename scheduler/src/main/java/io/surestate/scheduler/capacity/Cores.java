package io.surestate.scheduler.capacity;

/** The CPU resources of a row: free capacity and core selection. Not thread-safe. */
sealed interface Cores permits FlatCores, ExactCores {
    /** Millicores that exist. */
    long capacityMilli();

    /** Millicores that are free, in whatever pieces. */
    long freeMilli();

    /** Whether a request of so many millicores can be met. */
    boolean fits(long milli);

    /** Whether it can be met by cores of that NUMA node alone. */
    boolean fitsIn(long milli, int numaNode);

    /** The shares that a request gets, of that NUMA node as far as it has them; only when it {@link #fits}. Changes nothing. */
    CoreShares choose(long milli, int numaNode);

    /** Takes what a fit names; refuses to go below zero. */
    void take(Fit fit);

    /** Gives back what a fit names; refuses to go above capacity. */
    void release(Fit fit);

    /** Two sides of equal state and equal kind answer {@link #fits} alike. */
    long fitKey();
}
