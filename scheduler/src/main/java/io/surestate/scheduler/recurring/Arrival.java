package io.surestate.scheduler.recurring;

import io.surestate.api.v1.JobSpec;

/**
 * One run of a job.
 *
 * @param kind equal for the runs of one job of a tenant
 * @param time the timestamp from which it could start
 * @param ran how long it ran, or {@link #RUNNING} if it still does
 * @param needs what its placement depends on
 * @param limit its time limit
 */
public record Arrival(String tenant, int kind, String name, long time, long ran, JobSpec needs, long limit) {
    public static final long RUNNING = -1;
}
