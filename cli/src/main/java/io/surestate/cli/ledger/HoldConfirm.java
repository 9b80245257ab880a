package io.surestate.cli.ledger;

import io.surestate.api.v1.ConfirmHoldRequest;
import io.surestate.api.v1.ConfirmHoldResponse;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Confirms a hold and binds its allocations ({@code ssctl hold confirm}). */
@Command(
        description = "Confirm a hold and bind its allocations; exit 1 if it has ended or conflicts.",
        footer = {"", "Example:", "  ssctl hold confirm 00000000000000a3-000000"})
public final class HoldConfirm extends ClusterCommand {

    @Parameters(paramLabel = "HOLD", description = "Hold id.")
    private String hold = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public HoldConfirm(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ConfirmHoldResponse reply = session.call(
                LedgerGrpc.getConfirmHoldMethod(),
                ConfirmHoldRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setHold(hold)
                        .build());
        boolean confirmed = reply.getConflictsCount() == 0;
        printer(output)
                .one(
                        Resource.of(hold, reply),
                        () -> confirmed
                                ? hold + " confirmed at revision " + reply.getRevision() + "\n"
                                : hold + " not confirmed at revision " + reply.getRevision() + "\n\n"
                                        + PlanText.conflicts(reply.getConflictsList()));
        return confirmed ? ExitCode.DONE : ExitCode.REFUSED;
    }
}
