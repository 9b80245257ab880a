package io.surestate.cli.node;

import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.CordonChange;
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
            "  ssctl node cordon 'node-[17-24]'",
            "  ssctl node cordon --domain rack=r7"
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
        nodes.changeAndReport(
                context,
                session,
                nodes.find(context, session),
                CordonChange.cordon(reason),
                (name, node) -> node.getStatus().getCordon().getDrain() ? "is still draining" : "is cordoned");
        return ExitCode.DONE;
    }
}
