package io.surestate.cli.cluster;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.UnfreezeRequest;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Ends a freeze early ({@code ssctl cluster unfreeze}). */
@Command(
        description = "End a freeze early. Extended leases keep their expiry time.",
        footer = {"", "Example:", "  ssctl cluster unfreeze"})
public final class Unfreeze extends ClusterCommand {

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public Unfreeze(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        session.call(
                ClusterGrpc.getUnfreezeMethod(),
                UnfreezeRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .build());
        context.out().println("not frozen");
        return ExitCode.DONE;
    }
}
