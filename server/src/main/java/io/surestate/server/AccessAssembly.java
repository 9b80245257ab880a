package io.surestate.server;

import io.grpc.ServerInterceptor;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Reads;
import io.surestate.server.api.ServerChannels;
import io.surestate.server.audit.AuditLog;
import io.surestate.server.audit.AuditQueries;
import io.surestate.server.auth.AccessControl;
import io.surestate.server.auth.AccessService;
import io.surestate.server.auth.AuthConfig;
import io.surestate.server.auth.JobTokenKeys;
import io.surestate.server.http.HttpAccess;
import io.surestate.server.log.Voter;
import io.surestate.server.oidc.OidcVerifier;
import io.surestate.server.request.Mutations;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Wires authentication, authorization and audit, and owns their threads. Without {@code auth} every caller is anonymous. */
final class AccessAssembly implements AutoCloseable {
    private static final long POLL_MILLIS = 200;

    /** One for revocations and one for the audit log, which may wait for the disk. */
    private final ScheduledExecutorService timers =
            Executors.newScheduledThreadPool(2, ServerAssembly.named("surestate-access"));

    private final ExecutorService auditReader =
            Executors.newSingleThreadExecutor(ServerAssembly.named("surestate-audit"));
    private final Optional<AuthConfig> auth;
    private final Reads reads;
    private final AuditLog auditLog;
    private final JobTokenKeys jobTokenKeys;
    private final OidcVerifier oidc;
    private final Optional<AccessControl> control;

    AccessAssembly(ServerConfig config, Reads reads, LeaderCalls leader, Executor requests) {
        this.reads = reads;
        auth = Optional.ofNullable(config.auth());
        auditLog = new AuditLog(
                config.dataDir().resolve("audit"),
                auth.map(AuthConfig::auditBytes).orElse(0L),
                config.serverId(),
                System::currentTimeMillis);
        jobTokenKeys = new JobTokenKeys(() -> reads.newest().state(), leader);
        oidc = new OidcVerifier(
                auth.map(AuthConfig::oidc).orElse(List.of()), HttpsProxy.of(System.getenv()), Clock.systemUTC());
        control = auth.map(
                settings -> new AccessControl(settings, reads, oidc::verify, jobTokenKeys, auditLog, requests));
    }

    void start() {
        control.ifPresent(access -> {
            timers.scheduleWithFixedDelay(access::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
            timers.scheduleWithFixedDelay(auditLog::flush, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        });
    }

    ServerInterceptor interceptor() {
        return control.isPresent() ? control.get() : Callers.anonymous();
    }

    HttpAccess http() {
        return control.map(HttpAccess::by).orElse(HttpAccess.OPEN);
    }

    JobTokenKeys jobTokenKeys() {
        return jobTokenKeys;
    }

    AccessService service(Mutations mutations, Supplier<List<Voter>> voters, ServerChannels channels) {
        return new AccessService(mutations, reads, auth, new AuditQueries(auditLog, voters, channels, auditReader));
    }

    @Override
    public void close() {
        timers.shutdown();
        auditReader.shutdown();
        auditLog.flush();
        oidc.close();
    }
}
