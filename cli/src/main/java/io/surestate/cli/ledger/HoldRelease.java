package io.surestate.cli.ledger;

import io.surestate.api.v1.Hold;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ReleaseHoldRequest;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.manifest.dialect.EnumNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Releases a hold and frees its resources ({@code ssctl hold release}). */
@Command(
        description = "Release a hold and free its resources; a hold that has ended is unchanged.",
        footer = {"", "Example:", "  ssctl hold release 00000000000000a3-000000"})
public final class HoldRelease extends ClusterCommand {

    @Parameters(paramLabel = "HOLD", description = "Hold id.")
    private String hold = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public HoldRelease(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Hold now = session.call(
                        LedgerGrpc.getReleaseHoldMethod(),
                        ReleaseHoldRequest.newBuilder()
                                .setHeader(session.header(mutation.requestId()))
                                .setHold(hold)
                                .build())
                .getHold();
        context.out()
                .println(now.getId() + " is "
                        + EnumNames.shortName(now.getState().getValueDescriptor()));
        return ExitCode.DONE;
    }
}
