package io.surestate.api.limits;

/** Limits of regions. */
public interface RegionLimits {
    /** Including the local one. */
    int REGIONS_MAX = 16;

    int ADDRESSES_MAX = 5;

    int AUTHORITY_CHARS_MAX = 32 << 10;

    /** Tenants of one peer. */
    int TENANTS_MAX = 256;

    /** Live jobs that one region has sent to another. */
    int DISPATCHES_MAX = 1_000;

    /** Data sets of one job. */
    int DATA_MAX = 16;
}
