package io.surestate.server.subsystem.ledger;

import io.grpc.BindableService;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.transport.rest.Route;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Allocations, plans and holds, and what external schedulers use: leases, turns, telemetry and the built-in placer. */
public final class LedgerSubsystem implements Subsystem {
    private final List<Controller> controllers;
    private final List<BindableService> services;

    /** @param reservations gives those of the built-in queue, on any thread */
    public LedgerSubsystem(
            ServerContext server, TelemetryCache telemetry, Supplier<BackfillReservations> reservations) {
        ControllerContext at = server.controllers();
        Executor worker = server.threads().timers("surestate-schedulers", 1);
        SchedulerLeases leases = new SchedulerLeases(at.monotonicNanos());
        OrphanedClaims orphans =
                new OrphanedClaims(at, new Planner(OrphanedClaims.class.getSimpleName(), at, worker), leases);
        TelemetryStreams streams = new TelemetryStreams(at, telemetry, worker);
        controllers = List.of(leases, orphans, streams);
        services = List.of(
                new LedgerService(server.mutations(), server.api()),
                new SchedulersService(
                        server, leases, orphans, streams, new BuiltinPlacer(telemetry, reservations), reservations));
    }

    @Override
    public List<BindableService> services() {
        return services;
    }

    @Override
    public List<Route<?, ?>> routes() {
        return LedgerRoutes.all();
    }

    @Override
    public List<Controller> controllers() {
        return controllers;
    }
}
