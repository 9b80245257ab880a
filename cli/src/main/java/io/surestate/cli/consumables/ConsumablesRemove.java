package io.surestate.cli.consumables;

import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes a cluster-wide consumable resource ({@code ssctl consumables remove}). */
@Command(
        description =
                "Remove a cluster-wide consumable resource. Running jobs keep their share; other jobs request it from nodes.",
        footer = {"", "Example:", "  ssctl consumables remove licenses/ansys"})
public final class ConsumablesRemove extends ClusterCommand {

    @Parameters(paramLabel = "NAME", description = "Resource name, as shown by ssctl consumables list.")
    private String name = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public ConsumablesRemove(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ConsumablesTable table = new ConsumablesTable(session);
        if (table.list().stream().noneMatch(use -> use.getName().equals(name))) {
            throw CliException.refused(
                    "NOT_FOUND: consumable: \"" + name + "\" (expected: one that ssctl consumables list shows)");
        }
        table.remove(name, mutation.requestId());
        context.out().println(name + " removed");
        return ExitCode.DONE;
    }
}
