package io.surestate.cli.job.follow;

import io.surestate.command.CliContext;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobWaiter;
import io.surestate.command.input.Durations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Waits for a job to finish ({@code ssctl job wait}). */
@Command(
        description = "Wait for a job to finish; exit 0 only if it succeeded.",
        footer = {"", "Example:", "  ssctl job wait count-up --at-most 10m"})
public final class JobWait extends ClusterCommand {

    @Parameters(paramLabel = "JOB", description = "Job name, uid or number.")
    private String job = "";

    @Option(names = "--at-most", paramLabel = "DURATION", description = "Maximum time to wait. Default: no limit.")
    private String atMost = "";

    public JobWait(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {

        return new JobWaiter(context, session).await(job, Durations.limit("--at-most", atMost));
    }
}
