package io.surestate.scheduler.estimate;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Tenant;
import java.util.Optional;

/**
 * A single change that starts a job now.
 *
 * @param job as changed
 * @param tenant as changed, if the change is to a quota
 */
public record Suggestion(String constraint, String text, Job job, Optional<Tenant> tenant) {}
