package io.surestate.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.ConfigResource;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.server.access.audit.AuditLog;
import io.surestate.server.access.audit.AuditQueries;
import io.surestate.server.access.auth.AccessControl;
import io.surestate.server.access.auth.AccessService;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.access.auth.JobTokenKeys;
import io.surestate.server.access.auth.OwnAccountOnly;
import io.surestate.server.access.login.LoginVerifier;
import io.surestate.server.access.oidc.OidcVerifier;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Reads;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.thread.ServerThreads;
import io.surestate.server.transport.http.HttpAccess;
import io.surestate.server.transport.rest.OwnAccountHandler;
import io.surestate.server.transport.rest.Route;
import io.surestate.tls.TlsStore;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Handler;

/** Wires authentication, authorization and audit, and owns their threads. Without {@code auth} every caller is anonymous. */
final class AccessAssembly implements Subsystem {
    private static final long POLL_MILLIS = 200;

    /** One for revocations and one for the audit log, which may wait for the disk. */
    private final ScheduledExecutorService timers =
            Executors.newScheduledThreadPool(2, ServerThreads.named("surestate-access"));

    private final ExecutorService auditReader =
            Executors.newSingleThreadExecutor(ServerThreads.named("surestate-audit"));
    private final Optional<AuthConfig> auth;
    private final ServerContext server;
    private final AuditLog auditLog;
    private final JobTokenKeys jobTokenKeys;
    private final OidcVerifier oidc;
    private final LoginVerifier logins;
    private final Optional<AccessControl> control;
    private final Optional<OwnAccountOnly> ownAccount;

    AccessAssembly(ServerConfig config, Optional<TlsStore> tls, ServerContext server) {
        this.server = server;
        Reads reads = server.api().reads();
        auth = Optional.ofNullable(config.auth());
        auditLog = new AuditLog(
                config.dataDir().resolve("audit"),
                auth.map(AuthConfig::auditBytes).orElse(0L),
                config.serverId(),
                System::currentTimeMillis);
        jobTokenKeys =
                new JobTokenKeys(() -> reads.newest().state(), server.api().leader());
        oidc = new OidcVerifier(
                auth.map(AuthConfig::oidc).orElse(List.of()), HttpsProxy.of(System.getenv()), Clock.systemUTC());
        logins = new LoginVerifier(() -> tls.map(TlsStore::authorities).orElse(List.of()), Clock.systemUTC());
        control = auth.map(settings -> new AccessControl(
                settings,
                reads,
                oidc::verify,
                logins,
                jobTokenKeys,
                auditLog,
                server.threads().requests()));
        ownAccount = config.servesOwnAccountOnly() ? Optional.of(new OwnAccountOnly()) : Optional.empty();
        control.ifPresent(access -> server.meters().collect(access::sampleExpiries));
    }

    @Override
    public void start() {
        control.ifPresent(access -> {
            timers.scheduleWithFixedDelay(
                    server.threads().fatalOnFailure(access::poll), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
            timers.scheduleWithFixedDelay(
                    server.threads().fatalOnFailure(auditLog::flush), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        });
    }

    ServerInterceptor interceptor() {
        return control.<ServerInterceptor>map(access -> access)
                .or(() -> ownAccount)
                .orElseGet(Callers::anonymous);
    }

    /** Returns the handlers that get each HTTP request before all others. */
    Stream<Handler> httpGuards() {
        return ownAccount.stream().map(OwnAccountHandler::new);
    }

    HttpAccess http() {
        return control.map(HttpAccess::by).orElse(HttpAccess.OPEN);
    }

    /** A stored row for the bootstrap token could be evicted after its revocation, which would make it valid again. */
    @Override
    public Optional<String> problem(ConfigResource resource) {
        return auth.flatMap(AuthConfig::bootstrapToken)
                .filter(token -> token.getId().equals(resource.getToken().getId())
                        && !resource.getToken().getSha256().isEmpty())
                .map(token -> "is the bootstrap token of the configuration file (expected: another one)");
    }

    JobTokenKeys jobTokenKeys() {
        return jobTokenKeys;
    }

    @Override
    public List<BindableService> services() {
        return List.of(new AccessService(
                server.mutations(),
                server.api().reads(),
                auth,
                new AuditQueries(auditLog, server.log()::voters, server.channels(), auditReader)));
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(
                new Route<>("GET /v1/whoami", AccessGrpc.getWhoAmIMethod(), "Get your identity, and what it may call"));
    }

    @Override
    public void close() {
        timers.shutdown();
        auditReader.shutdown();
        auditLog.flush();
        oidc.close();
        logins.close();
    }
}
