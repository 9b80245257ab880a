package io.surestate.bench.supernode;

import io.surestate.api.v1.ConfigResource;
import java.util.List;

/**
 * Holds the conditions of a run, besides its jobs.
 *
 * @param saturated keeps a cluster's worth of jobs waiting, whatever their times of arrival
 * @param failureDays is the mean time between the failures of one node, or 0 if none fails
 * @param rules are the cluster's settings, classes and other objects
 */
record Scenario(
        Racks racks,
        boolean saturated,
        TimeLimits limits,
        int failureDays,
        Tenants tenants,
        List<ConfigResource> rules) {}
