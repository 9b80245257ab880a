package io.surestate.server;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.access.oidc.OidcIssuer;
import io.surestate.server.access.privacy.SealedReplies;
import io.surestate.server.api.LeaderHeader;
import io.surestate.server.api.LevelGuard;
import io.surestate.server.api.RestoreGuard;
import io.surestate.server.config.MemoryLimits;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.config.ServerTls;
import io.surestate.server.metrics.RequestMetrics;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.monitoring.MonitoringSubsystem;
import io.surestate.server.transport.commands.CommandsService;
import io.surestate.server.transport.console.WebConsole;
import io.surestate.server.transport.grpc.CallOwner;
import io.surestate.server.transport.grpc.GrpcEndpoint;
import io.surestate.server.transport.grpc.MessageMemoryLimit;
import io.surestate.server.transport.http.HttpEndpoint;
import io.surestate.server.transport.rest.RestApi;
import io.surestate.server.transport.rest.Route;
import io.surestate.tls.TlsContexts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Handler;

/** Serves the subsystems' services and routes on the client port and the HTTP port, behind access control. */
final class TransportAssembly implements AutoCloseable {
    private final ServerConfig config;

    private final HealthStatusManager health = new HealthStatusManager();
    private final Server grpc;
    private final HttpEndpoint http;

    TransportAssembly(
            ServerConfig config,
            Optional<ServerTls> tls,
            ServerContext server,
            ReplicationAssembly replication,
            AccessAssembly access,
            SealedReplies sealedReplies,
            MonitoringSubsystem monitoring,
            List<Subsystem> subsystems) {
        this.config = config;

        long messageBytes = MemoryLimits.ofThisProcess().clientMessages();
        Executor requests = server.threads().requests();
        RequestMetrics requestMetrics = new RequestMetrics(server.meters());
        // The last interceptor runs first. Access control needs parsed requests for the audit log.
        Function<BindableService, ServerServiceDefinition> intercepted = service -> ServerInterceptors.intercept(
                service,
                sealedReplies,
                CallOwner.recorder(),
                new LeaderHeader(server.api().leader()),
                new RestoreGuard(server.controllers().views()),
                new LevelGuard(server.controllers().views()),
                access.interceptor(),
                requestMetrics);
        List<ServerServiceDefinition> services = Stream.concat(
                        subsystems.stream().flatMap(subsystem -> subsystem.services().stream()),
                        Stream.of(health.getHealthService(), ProtoReflectionServiceV1.newInstance()))
                .map(intercepted)
                .toList();
        CommandsService commands = new CommandsService(
                services,
                replication.core().commit()::together,
                server.threads().timers("surestate-results", 2));
        grpc = GrpcEndpoint.create(
                address(String.valueOf(config.self().client())),
                tls.map(secured -> TlsContexts.grpcServer(secured.clients())),
                Stream.concat(services.stream(), Stream.of(intercepted.apply(commands)))
                        .toList(),
                requests,
                new MessageMemoryLimit(messageBytes));
        List<OidcIssuer> issuers =
                Optional.ofNullable(config.auth()).map(AuthConfig::oidc).orElse(List.of());
        Stream<Handler> applications = Stream.of(
                new WebConsole(issuers, HttpsProxy.of(System.getenv())),
                new RestApi(services, routes(subsystems), requests, messageBytes, config.auth() != null));
        http = new HttpEndpoint(
                address(config.http()),
                new HttpEndpoint.Monitoring(
                        server.meters()::scrape,
                        () -> monitoring.nodeStates()
                                + replication.core().agents().telemetry().gauges(node -> hasDevices(server, node)),
                        monitoring::agentTargets),
                replication::ready,
                tls.map(ServerTls::clients),
                access.http(),
                Stream.concat(access.httpGuards(), applications).toArray(Handler[]::new));
    }

    private static boolean hasDevices(ServerContext server, String node) {
        return server.controllers()
                .views()
                .newest()
                .state()
                .node(node)
                .filter(entry -> entry.node().getSpec().getDevicesCount() > 0)
                .isPresent();
    }

    static List<Route<?, ?>> routes(List<Subsystem> subsystems) {
        return subsystems.stream()
                .flatMap(subsystem -> subsystem.routes().stream())
                .toList();
    }

    private static InetSocketAddress address(String hostPort) {
        return new InetSocketAddress(ServerConfig.host(hostPort), ServerConfig.port(hostPort));
    }

    void listen() {
        try {
            grpc.start();
        } catch (IOException cannotListen) {
            throw new UncheckedIOException(
                    "client port: " + config.self().client() + ": " + cannotListen.getMessage(), cannotListen);
        }
        http.start();
        health.setStatus("", ServingStatus.SERVING);
    }

    List<MethodDescriptor<?, ?>> methods() {
        return grpc.getServices().stream()
                .<MethodDescriptor<?, ?>>flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .sorted(Comparator.comparing(MethodDescriptor::getFullMethodName))
                .toList();
    }

    @Override
    public void close() {
        health.enterTerminalState();
        grpc.shutdown();
        http.close();
        grpc.shutdownNow();
    }
}
