package io.surestate.cli.consumables;

import io.surestate.api.v1.Countable;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Sets the capacity of a cluster-wide consumable resource ({@code ssctl consumables set}). */
@Command(
        description = "Set the capacity of a cluster-wide consumable resource, such as licences.",
        footer = {
            "",
            "Jobs request it like a node resource: consumables: {licenses/ansys: 2}. It is never allocated beyond its capacity.",
            "If you lower the capacity below current usage, existing allocations remain and no new ones are granted.",
            "",
            "Example:",
            "  ssctl consumables set licenses/ansys 20"
        })
public final class ConsumablesSet extends ClusterCommand {

    @Parameters(paramLabel = "NAME", description = "Resource name that jobs request.")
    private String name = "";

    @Parameters(paramLabel = "AMOUNT", description = "Capacity; 0 = currently unavailable.")
    private long amount;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public ConsumablesSet(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Countable consumable =
                Countable.newBuilder().setName(name).setAmount(amount).build();
        new ConsumablesTable(session).set(consumable, mutation.requestId());
        context.out().println(name + " set");
        return ExitCode.DONE;
    }
}
