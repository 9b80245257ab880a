package io.surestate.scheduler.rule;

/** The order in which a job takes nodes that differ in their network bandwidth. */
public enum BandwidthOrder {
    ANY,
    MOST_FIRST,
    /** Batch work leaves the fastest nodes to the types that prefer them. */
    MOST_LAST
}
