package io.surestate.cli.maintenance;

import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Pauses a maintenance ({@code ssctl maintenance pause}). */
@Command(
        description = "Begin no further repair. Batches that were emptying take any job again.",
        footer = {"", "Example:", "  ssctl maintenance pause driver-590"})
public final class MaintenancePause extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = MaintenanceCalls.NAME)
    private String name = "";

    public MaintenancePause(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        new MaintenanceCalls(session, name).change(maintenance -> maintenance.setPaused(true));
        context.out().println("maintenance " + name + " paused; repairs that have begun go on");
        return ExitCode.DONE;
    }
}
