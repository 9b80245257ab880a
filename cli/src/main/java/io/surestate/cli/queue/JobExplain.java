package io.surestate.cli.queue;

import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Explains why a job waits ({@code ssctl job explain}). */
@Command(
        description =
                "Explain why a job waits: what each constraint excludes, the smallest change that would start it now, and its expected start.",
        footer = {"", "Example:", "  ssctl job explain train --tenant vision"})
public final class JobExplain extends ClusterCommand {
    @Parameters(paramLabel = "JOB", description = "Job name, uid or number.")
    private String job = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public JobExplain(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ExplainJobResponse reply = session.call(
                SchedulingGrpc.getExplainJobMethod(),
                ExplainJobRequest.newBuilder()
                        .setTenant(session.tenant())
                        .setJob(job)
                        .setAllowPartial(output.format() == OutputFormat.TABLE)
                        .build());
        printer(output)
                .one(Resource.of(reply.getName(), reply), () -> ExplanationView.show(reply, Ages.of(session.status())));
        return ExitCode.DONE;
    }
}
