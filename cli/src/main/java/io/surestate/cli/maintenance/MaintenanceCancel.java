package io.surestate.cli.maintenance;

import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Cancels a maintenance ({@code ssctl maintenance cancel}). */
@Command(
        description =
                "End a maintenance once the repairs that have begun are over. Nodes that came back unhealthy stay cordoned.",
        footer = {"", "Example:", "  ssctl maintenance cancel driver-590"})
public final class MaintenanceCancel extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = MaintenanceCalls.NAME)
    private String name = "";

    public MaintenanceCancel(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        new MaintenanceCalls(session, name).change(maintenance -> maintenance.setCancelled(true));
        context.out().println("maintenance " + name + " cancelled; repairs that have begun go on");
        return ExitCode.DONE;
    }
}
