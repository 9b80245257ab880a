package io.surestate.server.subsystem.ledger;

import io.grpc.BindableService;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import java.util.List;

/** Allocations, plans and holds, for external schedulers. */
public record LedgerSubsystem(ServerContext server) implements Subsystem {
    @Override
    public List<BindableService> services() {
        return List.of(new LedgerService(server.mutations(), server.api()));
    }

    @Override
    public List<Route<?, ?>> routes() {
        return LedgerRoutes.all();
    }
}
