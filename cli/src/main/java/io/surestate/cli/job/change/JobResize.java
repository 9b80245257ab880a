package io.surestate.cli.job.change;

import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ResizeJobRequest;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Resizes an elastic group ({@code ssctl job resize}). */
@Command(
        description = "Resize an elastic group, between its minCount and its count.",
        footer = {
            "",
            "Surplus tasks are stopped, highest index first; additional tasks join when resources are available.",
            "",
            "Examples:",
            "  ssctl job resize train --count 6",
            "  ssctl job resize train --group worker --count 6 --generation 3"
        })
public final class JobResize extends ClusterCommand {

    @Parameters(paramLabel = "JOB", description = "Job name, uid or number.")
    private String job = "";

    @Option(names = "--count", required = true, paramLabel = "N", description = "Desired number of tasks.")
    private int count;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Group to resize. Default: the only group that has a minCount.")
    private String group = "";

    @Option(
            names = "--generation",
            paramLabel = "N",
            description = "Require the job to be at this generation. Default: any.")
    private long generation;

    @Option(
            names = "--fewest-domains",
            description =
                    "Stop first the tasks in the domains where the group has the fewest, whatever their index. Its first task stays.")
    private boolean fewestDomains;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public JobResize(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ResizeJobRequest request = ResizeJobRequest.newBuilder()
                .setHeader(session.header(mutation.requestId()))
                .setJob(job)
                .setGroup(group)
                .setCount(count)
                .setFewestDomains(fewestDomains)
                .setExpectedGeneration(generation)
                .build();
        Job answered = session.call(JobsGrpc.getResizeJobMethod(), request).getJob();
        context.out()
                .println(answered.getName() + " wants " + Words.counted(count, "task") + " (generation "
                        + answered.getGeneration() + ")");
        return ExitCode.DONE;
    }
}
