package io.surestate.cli.maintenance;

import io.surestate.api.v1.Maintenance;
import io.surestate.cli.resource.MaintenanceTable;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the progress of maintenances ({@code ssctl maintenance status}). */
@Command(
        description = "Show the progress and the expected end of a maintenance, or list all.",
        footer = {"", "Examples:", "  ssctl maintenance status", "  ssctl maintenance status driver-590 --wait"})
public final class MaintenanceShow extends ClusterCommand {
    @Parameters(paramLabel = "NAME", arity = "0..1", description = MaintenanceCalls.NAME + " Default: list all.")
    private Optional<String> name = Optional.empty();

    @Option(names = "--wait", description = MaintenanceWait.OPTION)
    private boolean wait;

    @Mixin
    private final OutputOption output = new OutputOption();

    public MaintenanceShow(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (wait) {
            context.caller().requireOwnProcess();
            String awaited =
                    name.orElseThrow(() -> CliException.usage("NAME: missing (expected: the maintenance to wait for)"));
            new MaintenanceWait(context, new MaintenanceCalls(session, awaited)).run();
            return ExitCode.DONE;
        }
        MaintenanceTable table = new MaintenanceTable(Ages.of(session.status()));
        if (name.isPresent()) {
            Maintenance one = new MaintenanceCalls(session, name.get()).get();
            printer(output).one(Resource.of(one.getName(), one), () -> table.details(one));
        } else {
            List<Maintenance> all = MaintenanceCalls.all(session);
            printer(output).messages("maintenances", all, Maintenance::getName, () -> table.of(all));
        }
        return ExitCode.DONE;
    }
}
