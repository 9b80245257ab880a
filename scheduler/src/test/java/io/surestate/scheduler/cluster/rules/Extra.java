package io.surestate.scheduler.cluster.rules;

/** The features that only some clusters have. A run demands that each has decided something. */
enum Extra {
    CLAIMED_TURNS,
    MAINTENANCE,
    IMEX_CHANNELS,
    DATA_SETS,
    BANDWIDTH,
    LOCAL_CHECKPOINTS,

    /** The queue packs by the policy of the servers, which learns. Otherwise it packs by best fit. */
    SERVERS_PACKING,

    /** Some nodes have no room for data sets. Half of the clusters with {@link #DATA_SETS} have this. */
    SMALL_CACHES,
    /** Some jobs have a group of independent tasks. Three seeds in ten have this. */
    ROLES
}
