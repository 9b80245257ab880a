package io.surestate.server.subsystem.maintenance;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Maintenance;
import io.surestate.server.controller.Controller;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Registers the controller and the metric of rolling maintenances. Its thread starts with the first plan. */
public final class MaintenanceSubsystem implements Subsystem {
    private final ServerContext server;
    private final MaintenanceController controller;

    public MaintenanceSubsystem(ServerContext server) {
        this.server = server;
        this.controller =
                new MaintenanceController(server.controllers(), server.threads().timers("surestate-maintenance", 1));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(controller);
    }

    @Override
    public void start() {
        server.meters().collect(samples -> {
            if (server.log().leadership().ready()) {
                ResourceKinds.MAINTENANCE
                        .in(server.controllers().views().newest().state())
                        .values()
                        .stream()
                        .filter(maintenance -> !Maintenances.isFinished(maintenance))
                        .forEach(maintenance -> sample(maintenance, samples));
            }
        });
    }

    private static void sample(Maintenance maintenance, Samples samples) {
        Map<String, Integer> batches = new TreeMap<>();
        for (BatchPhase phase : EnumSet.range(BatchPhase.BATCH_PHASE_PENDING, BatchPhase.BATCH_PHASE_FAILED)) {
            batches.put(Maintenances.word(phase), 0);
        }
        maintenance
                .getStatus()
                .getBatchesList()
                .forEach(batch -> batches.merge(Maintenances.word(batch.getPhase()), 1, Integer::sum));
        batches.forEach((phase, count) ->
                samples.add(Metric.MAINTENANCE_BATCHES, count, maintenance.getName(), phase.toLowerCase(Locale.ROOT)));
    }
}
