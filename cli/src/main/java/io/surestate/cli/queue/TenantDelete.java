package io.surestate.cli.queue;

import io.surestate.api.v1.DeleteTenantRequest;
import io.surestate.api.v1.DeleteTenantResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.Warnings;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a tenant ({@code ssctl tenant delete}). */
@Command(
        description =
                "Delete a tenant's weight and quotas. Its jobs and tokens stay, and it is scheduled with weight 1.",
        footer = {"", "Example:", "  ssctl tenant delete vision"})
public final class TenantDelete extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "A tenant without children.")
    private String name = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public TenantDelete(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        DeleteTenantResponse reply = session.call(
                SchedulingGrpc.getDeleteTenantMethod(),
                DeleteTenantRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setName(name)
                        .build());
        Warnings.print(context, reply.getWarningsList());
        context.out().println("tenant " + name + " deleted");
        return ExitCode.DONE;
    }
}
