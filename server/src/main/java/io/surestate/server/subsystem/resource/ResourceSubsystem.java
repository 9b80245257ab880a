package io.surestate.server.subsystem.resource;

import io.grpc.BindableService;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.GetResourceResponse;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.secret.JobSeals;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Applying, reading and deleting the objects of all resource kinds.
 *
 * @param problems asks all subsystems for their {@link Subsystem#problem}
 * @param conflicts asks them for their {@link Subsystem#conflict}
 */
public record ResourceSubsystem(
        ServerContext server,
        Function<ConfigResource, Optional<String>> problems,
        BiFunction<StateView, ConfigResource, Optional<String>> conflicts,
        JobSeals seals)
        implements Subsystem {
    @Override
    public List<BindableService> services() {
        return List.of(new ConfigurationService(
                server.mutations(), server.api().reads(), new ResourceAdmission(problems, conflicts), seals));
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(
                new Route<>(
                                "GET /v1/resources",
                                ConfigurationGrpc.getListResourcesMethod(),
                                "List the objects of resource kinds")
                        .bind("kinds", "all_kinds"),
                new Route<>(
                                "GET /v1/resources/{kind}/{name}",
                                ConfigurationGrpc.getGetResourceMethod(),
                                "Get an object")
                        .bind("kind", "name", "tenant")
                        .returns(ConfigResource.getDescriptor(), GetResourceResponse::getResource),
                new Route<>(
                                "POST /v1/resources:apply",
                                ConfigurationGrpc.getApplyResourcesMethod(),
                                "Create or replace objects")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>(
                                "POST /v1/resources:diff",
                                ConfigurationGrpc.getDiffResourcesMethod(),
                                "Show what applying objects would change")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>("POST /v1/resources:delete", ConfigurationGrpc.getDeleteResourcesMethod(), "Delete objects")
                        .takes(Route.Body.ARGUMENTS));
    }
}
