package io.surestate.scheduler.cluster.rules;

/** Makes some features frequent in a cluster, so that a short run reaches rare situations. It excludes none. */
enum Theme {
    NONE,
    SMALL_JOBS,
    MAXIMA,
    FAULTS,
    BROKEN_SLICES
}
