package io.surestate.command.follow;

import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SizeReport;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.manifest.dialect.EnumNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Waits for a job to finish, over any number of leader changes. Not thread-safe. */
public final class JobWaiter {
    private static final Duration POLL_INTERVAL_MAX = Duration.ofSeconds(1);
    /** The wait fails after this long without a response. */
    static final Duration SILENCE_MAX = Duration.ofMinutes(5);

    private final CliContext context;
    private final Session session;
    private final PendingReason reason;

    /** This says whether the result is followed by what the job requested and used. */
    private final boolean withSizes;

    public JobWaiter(CliContext context, Session session) {
        this(context, session, true);
    }

    /** Returns a waiter that prints no sizes. It is for Slurm's commands, whose output programs read. */
    public static JobWaiter terse(CliContext context, Session session) {
        return new JobWaiter(context, session, false);
    }

    private JobWaiter(CliContext context, Session session, boolean withSizes) {
        this.withSizes = withSizes;
        this.context = context;
        this.session = session;
        this.reason = new PendingReason(context);
    }

    /** Waits without a deadline, prints the result and returns the exit code. */
    public int await(String job) {
        return await(job, Optional.empty());
    }

    /** Waits as {@link #await(String)} does, but at most for {@code limit}. */
    public int await(String job, Optional<Duration> limit) {
        try (DetachNotice notice = new DetachNotice(context, session)) {
            return await(job, limit, notice);
        }
    }

    private int await(String job, Optional<Duration> limit, DetachNotice notice) {
        long begun = context.time().millis();
        PollInterval interval = new PollInterval(POLL_INTERVAL_MAX);
        long lastResponseMillis = begun;
        while (true) {
            PollResult seen = poll(job, lastResponseMillis);
            if (seen.job().isPresent()) {
                notice.observe(seen.job().get());
                lastResponseMillis = context.time().millis();
                if (JobPhases.isFinished(seen.job().get())) {
                    return report(seen.job().get());
                }
            }
            if (limit.isPresent()
                    && context.time().millis() - begun >= limit.get().toMillis()) {
                throw timedOut(job, seen, limit.get());
            }
            context.pause().sleep(interval.next());
            if (Thread.currentThread().isInterrupted()) {
                throw CliException.refused("INTERRUPTED: stopped waiting for " + job);
            }
        }
    }

    /** Reports the job as unfinished only if a server confirms it. */
    private static RuntimeException timedOut(String job, PollResult seen, Duration limit) {
        return seen.failure()
                .<RuntimeException>map(failure -> failure)
                .orElseGet(() -> CliException.refused("NOT_FINISHED: " + job + ": "
                        + seen.job().map(JobWaiter::phase).orElse("unknown") + " after "
                        + Ages.length(limit.toMillis())));
    }

    /** Holds the job, or the transient error that prevented reading it. */
    private record PollResult(Optional<Job> job, Optional<SurestateException> failure) {}

    private PollResult poll(String job, long lastResponseMillis) {
        GetJobRequest request = GetJobRequest.newBuilder()
                .setTenant(session.tenant())
                .setJob(job)
                .build();
        try {
            GetJobResponse reply = session.call(JobsGrpc.getGetJobMethod(), request);
            reason.observe(reply);
            return new PollResult(Optional.of(reply.getJob()), Optional.empty());
        } catch (SurestateException e) {
            boolean passing = e.category() == ErrorCategory.ERROR_CATEGORY_UNAVAILABLE;
            if (!passing || context.time().millis() - lastResponseMillis > SILENCE_MAX.toMillis()) {
                throw e;
            }
            return new PollResult(Optional.empty(), Optional.of(e));
        }
    }

    private int report(Job job) {
        String reason = job.getStatus().getReason();
        long length = job.getStatus().getFinishedMillis() - job.getCreatedMillis();
        context.err()
                .println(job.getName() + " " + phase(job) + " after " + Ages.length(length)
                        + (reason.isEmpty() ? "" : ": " + reason));
        if (withSizes) {
            List<SizeReport> sizes = SizeReports.of(session, job);
            context.err().print(sizes.stream().anyMatch(SizeReport::hasUsed) ? SizeReports.show(sizes) : "");
        }
        return JobPhases.isSucceeded(job) ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private static String phase(Job job) {
        return EnumNames.shortName(job.getStatus().getPhase().getValueDescriptor());
    }
}
