package io.surestate.scheduler.demand;

import io.surestate.api.v1.JobType;

/**
 * Names one resource of some jobs.
 *
 * @param tenant empty for all tenants
 * @param type unspecified for all types
 */
public record Series(String tenant, JobType type, String resource) {
    /** Returns the series of all jobs. */
    public static Series ofCluster(String resource) {
        return new Series("", JobType.JOB_TYPE_UNSPECIFIED, resource);
    }

    public Series ofAllTenants() {
        return new Series("", type, resource);
    }

    public Series ofAllTypes() {
        return new Series(tenant, JobType.JOB_TYPE_UNSPECIFIED, resource);
    }
}
