package io.surestate.cli.cluster;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.FreezeRequest;
import io.surestate.api.v1.FreezeResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.Ages;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Freezes the cluster for maintenance ({@code ssctl cluster freeze}). */
@Command(
        description = "Freeze the cluster for maintenance: missed heartbeats neither mark nodes lost nor stop tasks.",
        footer = {"", "Example:", "  ssctl cluster freeze --for 30m"})
public final class Freeze extends ClusterCommand {

    @Option(
            names = "--for",
            required = true,
            paramLabel = "DURATION",
            description = "Duration from now, in cluster time: 1s to 24h. A later freeze replaces an earlier one.")
    private String length = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public Freeze(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        long millis = Durations.of("--for", length).toMillis();
        FreezeResponse reply = session.call(
                ClusterGrpc.getFreezeMethod(),
                FreezeRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setForMillis(millis)
                        .build());
        context.out()
                .println("frozen until "
                        + Ages.clock(reply.getMeta().getFrozenUntilMillis()
                                + reply.getMeta().getWallOffsetMillis())
                        + " UTC; ssctl cluster unfreeze ends it early");
        return ExitCode.DONE;
    }
}
