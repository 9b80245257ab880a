package io.surestate.server.subsystem.submithook;

import io.surestate.api.v1.Job;
import io.surestate.server.error.Refused;
import java.util.Optional;

/**
 * The submit hook's decision on a job.
 *
 * @param job with its amendments
 * @param refusal empty = it may be submitted
 */
public record Review(Job job, Optional<Refused> refusal) {
    public static Review allowed(Job job) {
        return new Review(job, Optional.empty());
    }

    static Review refused(Job job, Refused why) {
        return new Review(job, Optional.of(why));
    }
}
