package io.surestate.cli.node;

import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Cancels the drain of nodes ({@code ssctl node undrain}). */
@Command(
        description =
                "Remove your drain from nodes, or that of a domain. Remaining tasks stay, and a node that has other closures stays cordoned.",
        footer = {"", "Example:", "  ssctl node undrain node-17"})
public final class NodeUndrain extends ClusterCommand {

    @Mixin
    private final NodeNames nodes = new NodeNames();

    public NodeUndrain(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        nodes.uncordon(context, session, true);
        return ExitCode.DONE;
    }
}
