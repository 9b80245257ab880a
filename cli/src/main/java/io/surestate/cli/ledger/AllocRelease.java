package io.surestate.cli.ledger;

import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ReleaseAllocationsRequest;
import io.surestate.api.v1.ReleaseAllocationsResponse;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Releases all allocations under a name ({@code ssctl alloc release}). */
@Command(
        description = "Release all allocations under a name; you confirm that they are no longer in use.",
        footer = {"", "Example:", "  ssctl alloc release notebook-7"})
public final class AllocRelease extends ClusterCommand {

    @Parameters(
            paramLabel = "NAME",
            description = "Name given in the plan. Allocations of tasks are released only by their nodes.")
    private String name = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public AllocRelease(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ReleaseAllocationsResponse reply = session.call(
                LedgerGrpc.getReleaseAllocationsMethod(),
                ReleaseAllocationsRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setName(name)
                        .build());
        if (reply.getReleased() == 0) {
            throw CliException.refused("NOT_FOUND: name: " + name + ": no such allocation (see: ssctl alloc list)");
        }
        context.out().println(name + ": " + reply.getReleased() + " released at revision " + reply.getRevision());
        return ExitCode.DONE;
    }
}
