package io.surestate.scheduler.estimate;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Tenant;
import java.util.Optional;

/**
 * A single change that starts a job now.
 *
 * @param job the job after the change
 * @param tenant the tenant after the change, if that is to a quota
 */
public record Suggestion(String constraint, String text, Job job, Optional<Tenant> tenant) {}
