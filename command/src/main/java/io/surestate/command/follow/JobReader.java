package io.surestate.command.follow;

import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import java.time.Duration;

/** Reads a job for commands that stream from its tasks. */
public record JobReader(CliContext context, Session session) {
    private static final Duration RETRY = Duration.ofMillis(500);

    public GetJobResponse get(String job) {
        return session.call(
                JobsGrpc.getGetJobMethod(),
                GetJobRequest.newBuilder()
                        .setTenant(session.tenant())
                        .setJob(job)
                        .build());
    }

    /** Reads the job as {@link #get} does, but outlasts a restart of the servers. */
    public GetJobResponse getPatiently(String job) {
        long begun = context.time().millis();
        while (true) {
            try {
                return get(job);
            } catch (SurestateException e) {
                if (e.category() != ErrorCategory.ERROR_CATEGORY_UNAVAILABLE
                        || context.time().millis() - begun > JobWaiter.SILENCE_MAX.toMillis()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            context.pause().sleep(RETRY);
        }
    }
}
