package io.surestate.cli.queue;

import io.surestate.api.v1.DeleteReservationRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes an advance reservation ({@code ssctl reservation delete}). */
@Command(
        description = "Delete an advance reservation. Jobs on its nodes go on.",
        footer = {"", "Example:", "  ssctl reservation delete firmware"})
public final class ReservationDelete extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "Name of the reservation.")
    private String name = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public ReservationDelete(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        session.call(
                SchedulingGrpc.getDeleteReservationMethod(),
                DeleteReservationRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setName(name)
                        .build());
        context.out().println("reservation " + name + " deleted");
        return ExitCode.DONE;
    }
}
