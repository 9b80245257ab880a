package io.surestate.cli.maintenance;

import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenancePhase;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Continues or adjusts a maintenance ({@code ssctl maintenance resume}). */
@Command(
        description = "Continue a maintenance that is paused or has failed, or change the pace of one that runs.",
        footer = {
            "",
            "The nodes of a failed batch whose hook has failed, or that are still unhealthy, run it again. An option that is left out keeps its value.",
            "",
            "Examples:",
            "  ssctl maintenance resume driver-590",
            "  ssctl maintenance resume driver-590 --skip gpu17",
            "  ssctl maintenance resume driver-590 --max-unavailable 8 --deadline 12h"
        })
public final class MaintenanceResume extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = MaintenanceCalls.NAME)
    private String name = "";

    @Option(
            names = "--skip",
            paramLabel = "NODES",
            description =
                    "Leave these nodes out. One that is down, or whose repair has begun, stays cordoned. Repeatable.")
    private List<String> skip = new ArrayList<>();

    @Mixin
    private final PaceOptions pace = new PaceOptions();

    @Option(names = "--wait", description = MaintenanceWait.OPTION)
    private boolean wait;

    public MaintenanceResume(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        MaintenanceCalls calls = new MaintenanceCalls(session, name);
        calls.change(this::resume);
        context.out().println("maintenance " + name + " resumed");
        if (wait) {
            new MaintenanceWait(context, calls).run();
        }
        return ExitCode.DONE;
    }

    private void resume(Maintenance.Builder maintenance) {
        maintenance.clearPaused();
        skip.forEach(list -> maintenance.addAllSkip(MaintenanceStart.named(list)));
        pace.applyTo(maintenance, context.time().millis());
        if (maintenance.getStatus().getPhase() == MaintenancePhase.MAINTENANCE_PHASE_FAILED) {
            maintenance.setRetries(maintenance.getRetries() + 1);
        }
    }
}
