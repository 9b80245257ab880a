package io.surestate.cli.job.change;

import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.Warnings;
import io.surestate.cli.connect.ClusterCommand;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.RequestIdOption;
import io.surestate.cli.job.submit.SchedulingOptions;
import io.surestate.cli.slurm.batch.ClusterQueries;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the time limit or priority of a job ({@code ssctl job update}). */
@Command(
        description = "Change the time limit or priority of a job, or of an array and its elements.",
        footer = {
            "",
            "Only an admin can extend the time limit of a job that has started.",
            "",
            "Examples:",
            "  ssctl job update train --time 12h",
            "  ssctl job update sweep --priority 10"
        })
public final class JobUpdate extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Job name, uid or number.")
    private String job = "";

    @Option(
            names = "--time",
            paramLabel = "LIMIT",
            description =
                    "Time limit of each attempt, counted from its placement: 1h30m, Slurm's forms, or infinite. Default: unchanged.")
    private Optional<String> time = Optional.empty();

    @Option(names = "--priority", paramLabel = "N", description = "Priority, -1000 to 1000. Default: unchanged.")
    private Optional<Integer> priority = Optional.empty();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public JobUpdate(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (time.isEmpty() && priority.isEmpty()) {
            throw CliException.usage("change: missing (expected: --time or --priority)");
        }
        UpdateJobRequest.Builder request = UpdateJobRequest.newBuilder()
                .setHeader(session.header(mutation.requestId()))
                .setJob(job);
        time.map(SchedulingOptions::limitMillis).ifPresent(request::setTimeLimitMillis);
        priority.ifPresent(request::setPriority);
        new ClusterQueries(session, context).requireJobChanges();
        UpdateJobResponse reply = session.call(JobsGrpc.getUpdateJobMethod(), request.build());
        Warnings.print(context, reply.getWarningsList());
        context.out().println(reply.getJob().getName() + " updated");
        return ExitCode.DONE;
    }
}
