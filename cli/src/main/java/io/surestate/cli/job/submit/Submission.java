package io.surestate.cli.job.submit;

import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.api.v1.TaskGroup;
import io.surestate.cli.queue.ExplanationView;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobWaiter;
import io.surestate.command.follow.OutputFollower;
import io.surestate.command.follow.SizeReports;
import io.surestate.command.follow.TaskSelector;
import io.surestate.command.input.OutputPaths;
import io.surestate.command.input.Submitter;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A job that is ready to be submitted. */
record Submission(Job job) {
    private static final int EXPLAINED_MAX = 10;

    /** Adds the job to a request, and returns it as the server admitted it. */
    Job send(Session session, SubmitJobRequest asked, Submitter submitter) {
        session.requireLevelFor(job.getSpec());
        OutputPaths.check(job.getSpec(), submitter);
        SubmitJobResponse reply = session.call(
                JobsGrpc.getSubmitJobMethod(), asked.toBuilder().setJob(job).build());
        reply.getWarningsList().forEach(submitter::warn);
        IneffectiveRequests.warnings(reply.getJob().getSpec()).forEach(submitter::warn);
        return reply.getJob();
    }

    int tasks() {
        return job.getSpec().getGroupsList().stream()
                .mapToInt(TaskGroup::getCount)
                .sum();
    }

    /** Streams the output of a job that was submitted with {@code attach}, and returns the command's exit code. */
    static int follow(CliContext context, Session session, Job admitted) {
        OutputFollower follower = OutputFollower.ofSubmitter(context, session);
        follower.follow(TaskSelector.all(admitted.getUid()));
        return follower.exitCode(new JobWaiter(context, session).await(admitted.getUid()));
    }

    /** Prints the result of a dry run, by default as a job file, and on standard error when the jobs would start. */
    static int printDryRun(CliContext context, Session session, List<Job> admitted, OutputFormat format) {
        print(context, admitted, format == OutputFormat.TABLE ? OutputFormat.YAML : format, "");
        context.out().flush();
        admitted.forEach(job -> context.err().println(job.getName() + " is valid; nothing was changed"));
        admitted.stream().limit(EXPLAINED_MAX).forEach(job -> explain(context, session, job));
        return ExitCode.DONE;
    }

    /** The job is valid even if the servers are too busy to explain it. */
    private static void explain(CliContext context, Session session, Job job) {
        context.err().print(SizeReports.show(SizeReports.of(session, job)));
        try {
            ExplainJobResponse reply = session.call(
                    SchedulingGrpc.getExplainJobMethod(),
                    ExplainJobRequest.newBuilder()
                            .setDraft(job)
                            .setAllowPartial(true)
                            .build());
            context.err().print("\n" + ExplanationView.show(reply, Ages.of(session.status())));
        } catch (SurestateException refused) {
            context.err()
                    .println("ssctl: no expected start: " + refused.detail().getMessage());
        }
    }

    /**
     * Prints one job as itself and several as a list.
     *
     * @param outcome follows each name in table format
     */
    static void print(CliContext context, List<Job> admitted, OutputFormat format, String outcome) {
        Printer printer = new Printer(context.out(), format);
        Supplier<String> lines = () ->
                admitted.stream().map(job -> job.getName() + outcome + "\n").collect(Collectors.joining());
        if (admitted.size() == 1) {
            printer.one(Resource.of(admitted.get(0).getName(), admitted.get(0)), lines);
        } else {
            printer.messages("jobs", admitted, Job::getName, lines);
        }
    }
}
