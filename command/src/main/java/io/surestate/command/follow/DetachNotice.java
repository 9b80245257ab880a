package io.surestate.command.follow;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import java.util.Optional;

/** Tells a user who interrupts ssctl that the job goes on. */
final class DetachNotice implements AutoCloseable {
    private final OnSignal hook;
    private volatile Optional<Job> live = Optional.empty();

    DetachNotice(CliContext context, Session session) {
        String tenant = session.tenant().isEmpty() ? "" : " --tenant " + session.tenant();
        hook = new OnSignal(
                context,
                () -> live.ifPresent(job -> context.err()
                        .printf(
                                "%n%1$s %3$s.%n  Follow it: ssctl logs -f %1$s%2$s%n  Cancel it: ssctl cancel %1$s%2$s%n",
                                job.getName(),
                                tenant,
                                job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                                        ? "stays in the queue"
                                        : "keeps running")));
    }

    /** Takes the job's current state. */
    void observe(Job job) {
        live = JobPhases.isFinished(job) ? Optional.empty() : Optional.of(job);
    }

    @Override
    public void close() {
        hook.close();
    }
}
