package io.surestate.server.subsystem.request;

import io.grpc.BindableService;
import io.surestate.api.v1.RequestsGrpc;
import io.surestate.server.api.request.StateMemoryLimit;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.StateEngine;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Looking up, sealing and acknowledging the outcomes of requests. */
public record RequestSubsystem(
        ServerContext server, GroupCommit commit, StateMemoryLimit memory, Supplier<Optional<StateEngine>> engine)
        implements Subsystem {
    @Override
    public List<BindableService> services() {
        return List.of(new RequestsService(commit, memory, engine, server.api()));
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(
                new Route<>("GET /v1/requests/{id}", RequestsGrpc.getGetOutcomeMethod(), "Get the outcome of a request")
                        .bind("id=request_id", "tenant"),
                new Route<>(
                                "POST /v1/requests:acknowledge",
                                RequestsGrpc.getAcknowledgeOutcomesMethod(),
                                "Acknowledge outcomes")
                        .bind("tenant")
                        .takes(Route.Body.ARGUMENTS));
    }
}
