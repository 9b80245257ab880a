package io.surestate.api.limits;

/** Bounds and defaults of node pools. */
public interface PoolLimits {
    int POOLS_MAX = 64;

    int NODES_PER_POOL_MAX = 2_000;

    int POOLS_PER_JOB_MAX = 16;

    int TEMPLATE_LABELS_MAX = 64;

    int NODE_DIGITS_MAX = 9;

    /** Of the idle time, the boot timeout and the back-off. */
    long TIME_MILLIS_MIN = 1_000;

    long TIME_MILLIS_MAX = 7 * 86_400_000L;

    long IDLE_TIME_MILLIS_DEFAULT = 10 * 60_000;

    long BOOT_TIMEOUT_MILLIS_DEFAULT = 15 * 60_000;

    long BACKOFF_MILLIS_DEFAULT = 5 * 60_000;

    /** The first jobs of the queue, for which pools grow. */
    int JOBS_PER_PASS_MAX = 5_000;

    /** Nodes in one call of a provider. */
    int NODES_PER_CALL_MAX = 256;
}
