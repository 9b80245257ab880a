package io.surestate.api.limits;

/** Limits of demand forecasts and pre-allocation. */
public interface DemandLimits {
    /** Six weeks. */
    int HISTORY_HOURS = 1_008;

    int HORIZON_HOURS_DEFAULT = 72;

    int HORIZON_HOURS_MAX = 168;

    /** Combinations of tenant, job type and resource whose history the leader keeps. */
    int TENANT_SERIES_MAX = 4_096;

    /** Combinations of job type and resource in the whole cluster. */
    int CLUSTER_SERIES_MAX = 256;

    /** In one response. */
    int FORECASTS_MAX = 60;

    /** Kinds of jobs whose arrivals the leader remembers, for each tenant that has opted in. */
    int RECURRING_KINDS_PER_TENANT_MAX = 64;

    /** What such a job requests, as encoded. */
    int RECURRING_REQUEST_BYTES_MAX = 2_048;

    int PREALLOCATIONS_PER_TENANT_MAX = 8;

    int PREALLOCATIONS_MAX = 128;
}
