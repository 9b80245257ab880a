package io.surestate.cli.cluster;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.RemoveServerRequest;
import io.surestate.api.v1.RemoveServerResponse;
import io.surestate.api.v1.Server;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Removes a server from the cluster ({@code ssctl server remove}). */
@Command(
        description = "Remove a server from the cluster, to retire it or after it lost its disk.",
        footer = {
            "",
            "Three servers tolerate one failure, two tolerate none: add a replacement soon.",
            "A running server exits when it is removed. Its data cannot be reused.",
            "",
            "Example:",
            "  ssctl server remove s2"
        })
public final class ServerRemove extends ClusterCommand {

    @Parameters(paramLabel = "ID", description = "Server id, as shown by ssctl server list.")
    private String id = "";

    public ServerRemove(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<String> known = session
                .call(ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance())
                .getServersList()
                .stream()
                .map(Server::getId)
                .sorted()
                .toList();
        if (!known.contains(id)) {
            throw CliException.refused(
                    "NOT_FOUND: server: " + id + " (expected: one of " + String.join(", ", known) + ")");
        }
        RemoveServerResponse reply = session.call(
                ClusterGrpc.getRemoveServerMethod(),
                RemoveServerRequest.newBuilder().setServerId(id).build());
        context.out().println(id + " is removed; voters now: " + String.join(", ", reply.getVotersList()));
        return ExitCode.DONE;
    }
}
