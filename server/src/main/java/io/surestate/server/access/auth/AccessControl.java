package io.surestate.server.access.auth;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.server.access.audit.AuditLog;
import io.surestate.server.access.audit.CallAudit;
import io.surestate.server.access.login.LoginVerifier;
import io.surestate.server.access.privacy.MemberReplies;
import io.surestate.server.access.privacy.RedactingCall;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.FormerMembers;
import io.surestate.server.api.OwnerCredentials;
import io.surestate.server.api.Permission;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Visibility;
import io.surestate.server.error.Refused;
import io.surestate.server.metrics.Samples;
import io.surestate.statemachine.state.ClusterState;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entry of every call where identities are on: authentication, role, limits, audit. Thread-safe. */
public final class AccessControl implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    private final Supplier<ClusterState> state;
    private final TokenLookup tokens;
    private final Authenticator authenticator;
    private final PrincipalLimits limits;
    /** Apart from the others, since a client opens these streams by itself, and must not lose a watch to one. */
    private final PrincipalLimits commandStreams;

    private final JobExecLimits jobExecs;
    private final AuditLog auditLog;
    private final Executor executor;
    private final boolean anonymousHealthChecks;
    private final PortalIdentities portals = new PortalIdentities();
    private final Map<GuardedCall<?, ?>, OpenStream> streams = new ConcurrentHashMap<>();

    private record OpenStream(Identity caller, boolean isWatch) {}

    /** @param executor starts the calls that had to wait for authentication */
    public AccessControl(
            AuthConfig config,
            Reads reads,
            Function<String, CompletableFuture<Identity>> oidc,
            LoginVerifier logins,
            JobTokenKeys jobs,
            AuditLog auditLog,
            Executor executor) {
        this.state = () -> reads.newest().state();
        this.tokens = new TokenLookup(state, config.bootstrapToken());
        this.authenticator = new Authenticator(
                tokens,
                new Freshness(() -> reads.linearizable(), System::nanoTime),
                oidc,
                logins::verify,
                jobs::identify,
                account -> CompletableFuture.supplyAsync(
                        () -> FormerMembers.ownsAnything(reads.newest(), account), executor),
                System::currentTimeMillis);
        this.limits = new PrincipalLimits(config.requestsPerSecond(), config.streamsPerPrincipal(), System::nanoTime);
        this.commandStreams =
                new PrincipalLimits(config.requestsPerSecond(), config.streamsPerPrincipal(), System::nanoTime);
        this.jobExecs = new JobExecLimits(state);
        this.auditLog = auditLog;
        this.executor = executor;
        this.anonymousHealthChecks = config.anonymousHealthChecks();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        Permission permission = Permission.of(method);
        boolean stream = method.getType() != MethodDescriptor.MethodType.UNARY;
        if (isPublic(permission) && !stream) {
            return next.startCall(call, headers);
        }
        Credentials credentials = LocalCalls.credentials(call, headers).orElseGet(() -> Credentials.of(call, headers));
        String action = String.valueOf(method.getBareMethodName());
        CallAudit audit = new CallAudit(
                auditLog,
                permission,
                action,
                credentials.source(),
                credentials.person().orElse(""));
        GuardedCall<Q, R> guarded = new GuardedCall<>(call, audit);
        Context context = Context.current();
        CompletableFuture<Identity> identity = authenticator.identify(credentials, permission);
        identity.thenAcceptAsync(
                        holder -> {
                            audit.identified(holder, credentials.forwarded().isPresent());
                            Identity caller = portals.of(state.get(), holder, credentials.person());
                            Runnable release = admit(caller, permission, action, stream);
                            audit.admitted();
                            if (stream) {
                                streams.put(guarded, new OpenStream(caller, action.equals("WatchChanges")));
                            }
                            guarded.start(
                                    outbound -> Contexts.interceptCall(
                                            Callers.with(context, caller, credentials.certificate()),
                                            redacting(outbound, caller),
                                            headers,
                                            next),
                                    () -> {
                                        streams.remove(guarded);
                                        release.run();
                                    });
                        },
                        identity.isDone() ? Runnable::run : executor)
                .whenComplete((started, failure) -> {
                    if (failure != null) {
                        guarded.abort(refusal(failure));
                    }
                });
        return guarded;
    }

    private <Q, R> ServerCall<Q, R> redacting(ServerCall<Q, R> call, Identity caller) {
        Visibility visibility = new Visibility(caller);
        return visibility.isMember()
                ? new RedactingCall<>(call, new MemberReplies(visibility, tokens::ownerOf)::of)
                : call;
    }

    /** Why a request for a page of the HTTP port is refused; empty if it is allowed. */
    public CompletableFuture<Optional<Refused>> checkRoute(String path, Credentials credentials) {
        Permission permission = Permission.ofRoute(path);
        if (isPublic(permission)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CallAudit audit = new CallAudit(
                auditLog,
                permission,
                path,
                credentials.source(),
                credentials.person().orElse(""));
        return authenticator
                .identify(credentials, permission)
                .thenApply(caller -> {
                    audit.identified(caller, false);
                    admit(caller, permission, path, false).run();
                    return Optional.<Refused>empty();
                })
                .exceptionally(failure -> {
                    Refused refused = refusal(failure);
                    audit.failed(refused.detail());
                    return Optional.of(refused);
                });
    }

    private boolean isPublic(Permission permission) {
        return anonymousHealthChecks && permission == Permission.HEALTH;
    }

    private Runnable admit(Identity caller, Permission permission, String action, boolean stream) {
        authenticator.lapsed(caller).ifPresent(refused -> {
            throw refused;
        });
        Authorizer.requireRole(caller, permission, action);
        if (caller.getMethod() == AuthMethod.AUTH_METHOD_JOB && action.equals("Exec")) {
            return jobExecs.admit(caller.getCredentialId());
        }
        if (Authorizer.isJob(caller) && (action.equals("SubmitJob") || action.equals("PutUploadPart"))) {
            ClusterState now = state.get();
            now.job(caller.getCredentialId()).ifPresent(parent -> OwnerCredentials.require(now, parent.job()));
        }
        if (action.equals("AttachExec")) {
            // This is the agent's side of an Exec that has been admitted already.
            return () -> {};
        }
        return (stream && permission == Permission.OWN_REQUESTS ? commandStreams : limits).admit(caller, stream);
    }

    private static Refused refusal(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof Refused refused) {
            return refused;
        }
        if (cause instanceof RejectedExecutionException) {
            return Refused.exhausted("server: too many waiting requests (expected: try again)");
        }
        LOG.error("Internal error while admitting a request", failure);
        return Refused.of(ErrorCode.ERROR_CODE_INTERNAL, "internal error while admitting the request");
    }

    /** Adds the times at which the credentials of clients, login hosts and peer regions expire. */
    public void sampleExpiries(Samples samples) {
        authenticator.sampleExpiries(state.get(), samples);
    }

    /** Ends the streams of revoked and expired credentials, and of portals whose tenants have changed. To be called several times a second. */
    public void poll() {
        limits.forgetIdle();
        commandStreams.forgetIdle();
        streams.forEach((call, open) -> {
            Identity caller = open.caller();
            try {
                authenticator
                        .lapsed(caller)
                        .or(() -> portals.outdated(state.get(), caller, open.isWatch()))
                        .ifPresent(call::abort);
            } catch (RuntimeException failed) {
                LOG.warn("Could not end a stream of {}", caller.getPrincipal(), failed);
            }
        });
    }
}
