package io.surestate.cli.nodetest;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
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
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Submits the probes of all nodes, waits for them and reads their output. Not thread-safe. */
final class ProbeRuns {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private final CliContext context;
    private final Session session;
    private final Privileges privileges;
    private final ProbeJob.Options options;

    ProbeRuns(CliContext context, Session session, Privileges privileges, ProbeJob.Options options) {
        this.context = context;
        this.session = session;
        this.privileges = privileges;
        this.options = options;
    }

    /** The results in the order of the nodes. All jobs run at the same time. */
    List<NodeResult> run(List<TestedNode> nodes) {
        // A job that is still pending its time limit before its deadline fails.
        long deadline =
                Ages.of(session.status()).nowMillis() + 3 * options.limit().toMillis();
        try (SubmittedJobs live = new SubmittedJobs(context, session, privileges)) {
            List<Supplier<NodeResult>> submitted =
                    nodes.stream().map(node -> submit(live, node, deadline)).toList();
            return submitted.stream().map(Supplier::get).toList();
        }
    }

    private Supplier<NodeResult> submit(SubmittedJobs live, TestedNode node, long deadline) {
        Optional<String> unavailable = node.unavailable(privileges);
        if (unavailable.isPresent()) {
            return () -> NodeResult.notRun(node, "", unavailable.get());
        }
        Job request = ProbeJob.of(GeneratedName.ofMany("node-test", context.random()), node, options, deadline);
        try {
            Job job = live.submit(request, node.isCordoned());
            long until = context.time().millis() + options.limit().toMillis();
            return () -> await(live, node, job, until);
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_UNSATISFIABLE) {
                throw refused;
            }
            return () -> NodeResult.notRun(
                    node, "", "The job was refused: " + refused.detail().getMessage() + ".");
        }
    }

    private NodeResult await(SubmittedJobs live, TestedNode node, Job job, long untilMillis) {
        JobReader jobs = new JobReader(context, session);
        PendingReason reason = new PendingReason(context);
        GetJobResponse reply = jobs.getPatiently(job.getUid());
        while (!JobPhases.isFinished(reply.getJob())) {
            if (context.time().millis() >= untilMillis || Thread.currentThread().isInterrupted()) {
                return NodeResult.notRun(node, job.getName(), timedOut(reply));
            }
            reason.observe(reply);
            context.pause().sleep(POLL_INTERVAL);
            reply = jobs.getPatiently(job.getUid());
        }
        live.ended(job);
        return JobPhases.isSucceeded(reply.getJob())
                ? compare(node, reply.getJob())
                : NodeResult.notRun(
                        node,
                        job.getName(),
                        "The job failed: " + reply.getJob().getStatus().getReason() + ". See ssctl job events "
                                + job.getName() + ".");
    }

    private String timedOut(GetJobResponse reply) {
        String limit = Ages.length(options.limit().toMillis());
        return reply.getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                ? "The job did not start within " + limit + ": " + reply.getPendingReason() + "."
                : "The job did not end within " + limit
                        + ". A large image needs a longer --wait, and a simulated node runs no programs.";
    }

    private NodeResult compare(TestedNode node, Job job) {
        try {
            ProbeOutput output = ProbeOutput.parse(TaskOutput.head(session, job, ProbeJob.GROUP));
            return output.isComplete()
                    ? NodeResult.of(node, job, output)
                    : NodeResult.notRun(
                            node,
                            job.getName(),
                            "The job printed no result, as on a simulated node. See ssctl job logs " + job.getName()
                                    + ".");
        } catch (SurestateException | TimeoutException unreadable) {
            String why = unreadable instanceof SurestateException refused
                    ? refused.detail().getMessage()
                    : "its agent does not answer";
            return NodeResult.notRun(node, job.getName(), "The job's output cannot be read: " + why + ".");
        }
    }
}
