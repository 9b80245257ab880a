package io.surestate.bench.supernode;

/** Supplies jobs without end, in the order of their arrival. */
interface Mix {
    /** Holds a job with its time since the start of the run. */
    record Arrival(long millis, MixJob job) {}

    Arrival next();

    /** Returns when the measurement begins. */
    long warmUpMillis();

    /** Returns when the run ends by default. */
    long endMillis();
}
