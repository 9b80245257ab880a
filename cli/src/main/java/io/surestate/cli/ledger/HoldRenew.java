package io.surestate.cli.ledger;

import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.RenewHoldRequest;
import io.surestate.api.v1.RenewHoldResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Extends a hold ({@code ssctl hold renew}). */
@Command(
        description = "Renew a hold and print its new fencing token; exit 1 if it has ended or conflicts.",
        footer = {"", "Example:", "  ssctl hold renew 00000000000000a3-000000 --ttl 30s"})
public final class HoldRenew extends ClusterCommand {
    @Parameters(paramLabel = "HOLD", description = "Hold id.")
    private String hold = "";

    @Option(
            names = "--ttl",
            required = true,
            paramLabel = "DURATION",
            description = "Time to live from now: 1s to 7 days (168h). A renewal never shortens a hold.")
    private String ttl = "";

    @Option(names = "--fencing-token", paramLabel = "N", description = "Renew only if the hold still has this token.")
    private long fencingToken;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public HoldRenew(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        long ttlMillis = Durations.of("--ttl", ttl).toMillis();
        RenewHoldResponse reply = session.call(
                LedgerGrpc.getRenewHoldMethod(),
                RenewHoldRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setHold(hold)
                        .setTtlMillis(ttlMillis)
                        .setFencingToken(fencingToken)
                        .build());
        printer(output)
                .one(
                        Resource.of(hold, reply),
                        () -> reply.getRenewed()
                                ? reply.getHold().getFencingToken() + "\n"
                                : hold + " not renewed at revision " + reply.getRevision() + "\n\n"
                                        + PlanText.conflicts(reply.getConflictsList()));
        return reply.getRenewed() ? ExitCode.DONE : ExitCode.REFUSED;
    }
}
