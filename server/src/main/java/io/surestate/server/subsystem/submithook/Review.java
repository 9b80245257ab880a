package io.surestate.server.subsystem.submithook;

import io.surestate.api.v1.Job;
import io.surestate.server.error.Refused;
import java.util.List;
import java.util.Optional;

/**
 * The submit hook's decision on a job.
 *
 * @param job with its amendments
 * @param refusal empty = it may be submitted
 * @param warnings what its user should know about a job that is allowed
 */
public record Review(Job job, Optional<Refused> refusal, List<String> warnings) {
    public static Review allowed(Job job) {
        return new Review(job, Optional.empty(), List.of());
    }

    public static Review refused(Job job, Refused why) {
        return new Review(job, Optional.of(why), List.of());
    }
}
