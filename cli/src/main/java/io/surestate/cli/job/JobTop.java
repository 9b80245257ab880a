package io.surestate.cli.job;

import io.surestate.api.v1.ListLiveUsageRequest;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.job.LiveUsages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows what running jobs use ({@code ssctl job top}). */
@Command(
        description = "Show the CPU, memory and device use of running jobs, or of the tasks of one.",
        footer = {"", "Examples:", "  ssctl job top", "  ssctl job top train -o json"})
public final class JobTop extends ClusterCommand {
    @Parameters(arity = "0..1", paramLabel = "JOB", description = "Job name, uid or number. Default: all running jobs.")
    private String job = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public JobTop(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<LiveJobUsage> jobs = LiveUsages.list(
                session,
                ListLiveUsageRequest.newBuilder().setTenant(session.tenant()).setJob(job));
        if (jobs.isEmpty() && output.format() == OutputFormat.TABLE) {
            context.err()
                    .println(
                            job.isEmpty()
                                    ? "No running jobs."
                                    : "No task of this job runs; ssctl job get shows what ended ones used.");
        } else {
            printer(output)
                    .messages(
                            "jobs",
                            jobs,
                            LiveJobUsage::getName,
                            () -> job.isEmpty() ? LiveUsages.jobs(jobs) : LiveUsages.tasks(jobs.get(0)));
        }
        return ExitCode.DONE;
    }
}
