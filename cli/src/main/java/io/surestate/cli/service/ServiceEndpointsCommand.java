package io.surestate.cli.service;

import io.surestate.api.Services;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.EndpointsGrpc;
import io.surestate.api.v1.ListEndpointsRequest;
import io.surestate.api.v1.ReplicaEndpoint;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceEndpoints;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchRequest;
import io.surestate.cli.watch.WatchLoop;
import io.surestate.client.WatchBatch;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows where the ready replicas are ({@code ssctl service endpoints}). */
@Command(
        description = "Show the addresses of the ready replicas of a service.",
        footer = {"", "Examples:", "  ssctl service endpoints chat", "  ssctl service endpoints chat --watch -o json"})
public final class ServiceEndpointsCommand extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = ServiceCalls.NAME)
    private String name = "";

    @Option(
            names = {"-w", "--watch"},
            description = "Print all addresses on one line, and again whenever they change, until interrupted.")
    private boolean watch;

    @Mixin
    private final OutputOption output = new OutputOption();

    private Optional<ServiceEndpoints> shown = Optional.empty();

    public ServiceEndpointsCommand(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Service service = new ServiceCalls(session, name).get();
        if (watch) {
            watch(session, service);
        } else {
            ServiceEndpoints endpoints = read(session, service);
            printer(output).one(resource(endpoints), () -> table(endpoints));
        }
        return ExitCode.DONE;
    }

    /** The initial list makes sure that no change falls between the first read and the watch. */
    private void watch(Session session, Service service) {
        WatchRequest request = WatchRequest.newBuilder()
                .setInitialList(true)
                .setFilter(WatchFilter.newBuilder().addResourceKinds("service"))
                .build();
        WatchLoop loop = new WatchLoop(context, session);
        loop.each(request, batch -> {
            if (batch.kind() == WatchBatch.Kind.LIST_ENDS
                    || batch.events().stream().anyMatch(event -> concerns(event, service))) {
                ServiceEndpoints endpoints = loop.retry(() -> read(session, service));
                if (!shown.equals(Optional.of(endpoints))) {
                    shown = Optional.of(endpoints);
                    printer(output)
                            .next(
                                    resource(endpoints),
                                    () -> endpoints.getEndpointsCount() == 0 ? "-" : addresses(endpoints));
                }
            }
        });
    }

    private static boolean concerns(WatchEvent event, Service service) {
        ConfigResource changed = event.hasResource() ? event.getResource() : event.getResourceDeleted();
        return Services.key(changed.getService()).equals(Services.key(service));
    }

    /** A service that was deleted has none. */
    private static ServiceEndpoints read(Session session, Service service) {
        ListEndpointsRequest request = ListEndpointsRequest.newBuilder()
                .setService(Services.key(service))
                .build();
        return session.call(EndpointsGrpc.getListEndpointsMethod(), request).getServicesList().stream()
                .findFirst()
                .orElse(ServiceEndpoints.newBuilder()
                        .setName(service.getName())
                        .setTenant(service.getTenant())
                        .build());
    }

    private static Resource resource(ServiceEndpoints endpoints) {
        return Resource.of(addresses(endpoints), endpoints);
    }

    private static String addresses(ServiceEndpoints endpoints) {
        return endpoints.getEndpointsList().stream()
                .map(ReplicaEndpoint::getAddress)
                .collect(Collectors.joining(" "));
    }

    private static String table(ServiceEndpoints endpoints) {
        Table table = new Table("ENDPOINT", "REPLICA", "VERSION", "NODE");
        endpoints
                .getEndpointsList()
                .forEach(each -> table.row(each.getAddress(), each.getReplica(), each.getVersion(), each.getNode()));
        return table.toString();
    }
}
