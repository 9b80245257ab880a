package io.surestate.cli.nodetest;

import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.JobType;
import io.surestate.cli.nodetest.PairSearch.Pair;
import io.surestate.cli.nodetest.PairSearch.Result;
import io.surestate.cli.nodetest.PairSearch.Run;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobPhases;
import io.surestate.command.follow.JobReader;
import io.surestate.command.follow.PendingReason;
import io.surestate.command.input.GeneratedName;
import io.surestate.command.output.Ages;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Runs the rounds of a {@link PairSearch} as jobs. Not thread-safe. */
final class PairRuns {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
    /** A job that has not ended this long after its deadline has a task that cannot be killed, or a node that is lost. */
    private static final long STOP_MILLIS = 60_000;

    /** It has rank 0. */
    private static final String FIRST_GROUP = "first";

    private final CliContext context;
    private final Session session;
    private final Privileges privileges;
    private final ProbeJob.Options options;
    private final List<String> command;
    private final Duration timeLimit;

    /** The limit of the options is how long a job may wait for its start. */
    PairRuns(
            CliContext context,
            Session session,
            Privileges privileges,
            ProbeJob.Options options,
            List<String> command,
            Duration timeLimit) {
        this.context = context;
        this.session = session;
        this.privileges = privileges;
        this.options = options;
        this.command = command;
        this.timeLimit = timeLimit;
    }

    void run(PairSearch search, Set<String> cordoned) {
        try (SubmittedJobs live = new SubmittedJobs(context, session, privileges)) {
            for (List<Pair> pairs = search.next(); !pairs.isEmpty(); pairs = search.next()) {
                long deadline = Ages.of(session.status()).nowMillis() + allowedMillis();
                List<Supplier<Run>> submitted = pairs.stream()
                        .map(pair -> submit(live, pair, deadline, cordoned))
                        .toList();
                List<Run> round = submitted.stream().map(Supplier::get).toList();
                live.cancelAll();
                live.requireRunning();
                search.add(round)
                        .forEach(run -> context.err()
                                .println(run.pair().first() + " and "
                                        + run.pair().second() + ": "
                                        + run.result().label() + run.bandwidthNote()));
            }
        }
    }

    private long allowedMillis() {
        return options.limit().plus(timeLimit).toMillis();
    }

    /** One task on each whole node. The cluster ends the job if it has not started a time limit before its deadline. */
    private Job job(Pair pair, long deadlineMillis) {
        Job.Builder job = Job.newBuilder().setName(GeneratedName.ofMany("node-test", context.random()));
        JobSpec.Builder spec = job.getSpecBuilder()
                .setType(JobType.JOB_TYPE_BATCH)
                .setTimeLimitMillis(timeLimit.toMillis())
                .setDeadlineMillis(deadlineMillis);
        for (String node : List.of(pair.first(), pair.second())) {
            spec.addGroupsBuilder()
                    .setName(node.equals(pair.first()) ? FIRST_GROUP : "second")
                    .setCount(1)
                    .addNodeSelector("name=" + node)
                    .setExclusive(true)
                    .setAllDevices(true)
                    .setImage(options.image())
                    .addAllImagePullSecrets(options.pullSecrets())
                    .addAllCommand(command);
        }
        return job.build();
    }

    private Supplier<Run> submit(SubmittedJobs live, Pair pair, long deadlineMillis, Set<String> cordoned) {
        try {
            Job job = live.submit(
                    job(pair, deadlineMillis), cordoned.contains(pair.first()) || cordoned.contains(pair.second()));
            long until = context.time().millis() + allowedMillis() + STOP_MILLIS;
            return () -> await(live, pair, job, until);
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_UNSATISFIABLE) {
                throw refused;
            }
            return () -> new Run(
                    pair,
                    "",
                    Result.NOT_TESTED,
                    0,
                    OptionalDouble.empty(),
                    "the job was refused: " + refused.detail().getMessage());
        }
    }

    private Run await(SubmittedJobs live, Pair pair, Job job, long untilMillis) {
        JobReader jobs = new JobReader(context, session);
        PendingReason reason = new PendingReason(context);
        GetJobResponse reply = jobs.getPatiently(job.getUid());
        while (!JobPhases.isFinished(reply.getJob())
                && context.time().millis() < untilMillis
                && !Thread.currentThread().isInterrupted()) {
            reason.observe(reply);
            context.pause().sleep(POLL_INTERVAL);
            reply = jobs.getPatiently(job.getUid());
        }
        if (JobPhases.isFinished(reply.getJob())) {
            live.ended(job);
        }
        JobStatus status = reply.getJob().getStatus();
        long millis = status.getStartedMillis() == 0
                ? 0
                : Math.max(0, status.getFinishedMillis() - status.getStartedMillis());
        Result result = result(reply.getJob());
        OptionalDouble bandwidth = result == Result.PASSED ? bandwidth(job) : OptionalDouble.empty();
        return new Run(pair, job.getName(), result, millis, bandwidth, status.getReason());
    }

    private OptionalDouble bandwidth(Job job) {
        try {
            return BusBandwidth.in(TaskOutput.tail(session, job, FIRST_GROUP));
        } catch (SurestateException | TimeoutException unreadable) {
            context.err().println("The output of " + job.getName() + " cannot be read, so its bandwidth is unknown.");
            return OptionalDouble.empty();
        }
    }

    /** A hang ends at the time limit and fails. A wait in the queue, a preemption or a cancel says nothing about the nodes. */
    private static Result result(Job job) {
        JobStatus status = job.getStatus();
        if (JobPhases.isSucceeded(job)) {
            return Result.PASSED;
        }
        boolean failed = status.getFailures() + status.getNodeLosses() > 0
                || status.getEndCause() == EndCause.END_CAUSE_TIME_LIMIT;
        return failed ? Result.FAILED : Result.NOT_TESTED;
    }
}
