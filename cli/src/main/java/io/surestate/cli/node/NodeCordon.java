package io.surestate.cli.node;

import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.CordonNodeResponse;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Marks nodes unschedulable ({@code ssctl node cordon}). */
@Command(
        description = "Mark nodes unschedulable; running tasks continue.",
        footer = {
            "",
            "Examples:",
            "  ssctl node cordon node-17 --reason \"fan noise\"",
            "  ssctl node cordon node-17 node-18",
            "  ssctl node cordon 'node-[17-24]'"
        })
public final class NodeCordon extends ClusterCommand {

    @Mixin
    private final NodeNames nodes = new NodeNames();

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason shown on the nodes and on pending jobs.")
    private String reason = "";

    public NodeCordon(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        for (NodeNames.Target target : nodes.each()) {
            CordonNodeResponse reply = session.call(
                    NodesGrpc.getCordonNodeMethod(),
                    CordonNodeRequest.newBuilder()
                            .setHeader(session.header(target.requestId()))
                            .setName(target.node())
                            .setReason(reason)
                            .build());
            context.out()
                    .println(target.node() + " is "
                            + (reply.getNode().getStatus().getCordon().getDrain() ? "still draining" : "cordoned")
                            + ", at revision " + reply.getRevision());
        }
        return ExitCode.DONE;
    }
}
