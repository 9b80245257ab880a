package io.surestate.cli.nodetest;

/** Says what a node was compared with. */
enum Baseline {
    /** The user has stated the devices or the bandwidth. */
    EXPECTED,
    PEERS,
    /** The command printed no bandwidth, so only the times of other pairs were known. */
    RUN_TIMES,
    NOTHING
}
