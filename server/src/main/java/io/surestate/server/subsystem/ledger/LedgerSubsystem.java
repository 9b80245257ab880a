package io.surestate.server.subsystem.ledger;

import io.grpc.BindableService;
import io.surestate.server.controller.Controller;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import java.util.List;
import java.util.concurrent.Executor;

/** Allocations, plans and holds, the leases of external schedulers, and the built-in placer for them. */
public final class LedgerSubsystem implements Subsystem {
    private final SchedulerLeases leases;
    private final List<BindableService> services;

    public LedgerSubsystem(ServerContext server) {
        leases = new SchedulerLeases(server.controllers().monotonicNanos());
        Executor searches = server.threads().worker("surestate-placer", SchedulersService.WAITING_MAX);
        services = List.of(
                new LedgerService(server.mutations(), server.api()),
                new SchedulersService(server.api(), leases, server.controllers().clock(), searches));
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
        return List.of(leases);
    }
}
