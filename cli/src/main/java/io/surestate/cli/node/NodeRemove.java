package io.surestate.cli.node;

import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RemoveNodeRequest;
import io.surestate.api.v1.RemoveNodeResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes a lost or planned node ({@code ssctl node remove}). */
@Command(
        description = "Remove a node that is LOST or PLANNED.",
        footer = {
            "",
            "A lost node that still has allocations must be fenced first. If its agent comes back, it registers as a new node.",
            "",
            "Example:",
            "  ssctl node remove node-17"
        })
public final class NodeRemove extends ClusterCommand {

    @Parameters(paramLabel = "NODE", description = "Node name.")
    private String name = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public NodeRemove(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        RemoveNodeResponse reply = session.call(
                NodesGrpc.getRemoveNodeMethod(),
                RemoveNodeRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setName(name)
                        .build());
        context.out().println(name + " removed at revision " + reply.getRevision());
        return ExitCode.DONE;
    }
}
