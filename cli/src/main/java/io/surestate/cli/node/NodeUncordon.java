package io.surestate.cli.node;

import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Marks cordoned nodes schedulable again ({@code ssctl node uncordon}). */
@Command(
        description = {
            "Remove your cordon from nodes, or that of a domain. A node that has other closures stays cordoned.",
            "This also ends the probations of a node's devices. For a node that you name, it also clears a failed prolog or epilog and the"
                    + " cordon that a maintenance has handed over, and starts the repairs for a failing check again."
        },
        footer = {"", "Example:", "  ssctl node uncordon node-17"})
public final class NodeUncordon extends ClusterCommand {

    @Mixin
    private final NodeNames nodes = new NodeNames();

    public NodeUncordon(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        nodes.uncordon(context, session, false);
        return ExitCode.DONE;
    }
}
