package io.surestate.server.access.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import io.surestate.api.JobTokens;
import io.surestate.api.Tokens;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.server.api.FormerMembers;
import io.surestate.server.api.Permission;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.RegionTokens;
import io.surestate.server.metrics.Samples;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.tls.LoginToken;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Turns credentials into an identity, and says when that identity is no longer valid. Never blocks. Thread-safe. */
final class Authenticator {
    private static final String BEARER = "Bearer ";
    private static final String JWT_START = "eyJ";

    /** OIDC tokens last minutes; an exec session or a watch that one opened may outlast it by this much. */
    private static final long OIDC_STREAM_GRACE_MILLIS = TimeUnit.HOURS.toMillis(12);

    private final TokenLookup tokens;
    private final Freshness freshness;
    private final Function<String, CompletableFuture<Identity>> oidc;
    private final Function<String, CompletableFuture<LoginToken>> logins;
    private final Function<String, Identity> jobs;
    private final Function<String, CompletableFuture<Boolean>> ownsAnything;
    private final LongSupplier wallMillis;
    private final CertificateIdentities certificates = new CertificateIdentities();
    private final CredentialExpiries expiries = new CredentialExpiries();

    Authenticator(
            TokenLookup tokens,
            Freshness freshness,
            Function<String, CompletableFuture<Identity>> oidc,
            Function<String, CompletableFuture<LoginToken>> logins,
            Function<String, Identity> jobs,
            Function<String, CompletableFuture<Boolean>> ownsAnything,
            LongSupplier wallMillis) {
        this.ownsAnything = ownsAnything;
        this.logins = logins;
        this.jobs = jobs;
        this.tokens = tokens;
        this.freshness = freshness;
        this.oidc = oidc;
        this.wallMillis = wallMillis;
    }

    /** Fails with {@link Refused}. The identity is still to be checked by {@link #lapsed}. */
    CompletableFuture<Identity> identify(Credentials credentials, Permission permission) {
        try {
            if (credentials.forwarded().isPresent()) {
                return forwarded(credentials);
            }
            return credentials
                    .authorization()
                    .map(header -> bearer(header, permission))
                    .or(() -> credentials.certificate().map(certificates::of).map(CompletableFuture::completedFuture))
                    .orElseThrow(
                            () -> refusal("credentials: absent (expected: a bearer token or a client certificate)"))
                    .thenCompose(caller -> {
                        expiries.presented(
                                caller, credentials.authorization().isPresent() ? List.of() : credentials.chain());
                        // A portal's rights follow from the tree of tenants, of which this server may have missed a
                        // change.
                        return caller.getRole() == Role.ROLE_PORTAL && !permission.isDiagnostic()
                                ? freshness.confirm().thenApply(confirmed -> tokens.withPolicy(caller))
                                : confirmingRefusal(() -> tokens.withPolicy(caller));
                    });
        } catch (Refused refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private CompletableFuture<Identity> bearer(String header, Permission permission) {
        if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            throw refusal("authorization: no bearer token (expected: Bearer TOKEN)");
        }
        String token = header.substring(BEARER.length()).strip();
        if (token.startsWith(JobTokens.PREFIX)) {
            return confirmingRefusal(() -> jobs.apply(token));
        }
        if (token.startsWith(LoginToken.PREFIX)) {
            return logins.apply(token).thenCompose(verified -> login(verified, permission));
        }
        if (token.startsWith(RegionTokens.PREFIX)) {
            return confirmingRefusal(() -> tokens.peer(token, wallMillis.getAsLong()));
        }
        if (!token.startsWith(Tokens.PREFIX)
                && (token.startsWith(JWT_START) || token.indexOf('.') != token.lastIndexOf('.'))) {
            return oidc.apply(token);
        }
        if (!token.startsWith(Tokens.PREFIX) || token.length() != Tokens.CHARS) {
            throw refusal("token: malformed or truncated, " + token.length() + " characters (expected: " + Tokens.CHARS
                    + ", starting with " + Tokens.PREFIX + ")");
        }
        String sha256 = Tokens.sha256Hex(token);
        // An unknown token may be so new that this server has not applied it yet.
        return tokens.identity(sha256)
                .filter(known -> permission.isDiagnostic() || freshness.isFresh())
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> freshness
                        .confirm()
                        .thenApply(confirmed -> tokens.identity(sha256)
                                .orElseThrow(() -> refusal("token: " + Tokens.id(sha256)
                                        + " is unknown (expected: a token of this cluster)"))));
    }

    /** A server that has lost touch with the others could miss that the account was disabled or has left its tenant. */
    private CompletableFuture<Identity> login(LoginToken token, Permission permission) {
        expiries.presented(certificates.of(token.issuer()), List.of());
        Supplier<Identity> identity = () -> tokens.login(token, certificates.of(token.issuer()));
        CompletableFuture<Identity> found = permission.isDiagnostic() || freshness.isFresh()
                ? confirmingRefusal(identity)
                : freshness.confirm().thenApply(confirmed -> identity.get());
        return found.thenCompose(caller -> FormerMembers.includes(caller)
                ? freshness.confirm().thenCompose(confirmed -> refusingStranger(identity.get()))
                : CompletableFuture.completedFuture(caller));
    }

    /** An account in no tenant has access only while it owns something. */
    private CompletableFuture<Identity> refusingStranger(Identity caller) {
        if (!FormerMembers.includes(caller)) {
            return CompletableFuture.completedFuture(caller);
        }
        return ownsAnything.apply(caller.getPrincipal()).thenApply(owns -> {
            if (!owns) {
                throw FormerMembers.refusal(caller);
            }
            return caller;
        });
    }

    /** The job, region or membership behind a token may be so new that this server has not applied it yet. */
    private CompletableFuture<Identity> confirmingRefusal(Supplier<Identity> check) {
        try {
            return CompletableFuture.completedFuture(check.get());
        } catch (Refused refused) {
            return refused.detail().getRetryable()
                    ? CompletableFuture.failedFuture(refused)
                    : freshness.confirm().thenApply(confirmed -> check.get());
        }
    }

    private CompletableFuture<Identity> forwarded(Credentials credentials) {
        if (credentials
                .certificate()
                .map(certificates::of)
                .filter(peer -> peer.getRole() == Role.ROLE_SERVER)
                .isEmpty()) {
            throw refusal("forwarded identity: not sent by a server (expected: the caller's own credentials)");
        }
        try {
            Identity caller = Identity.parseFrom(credentials.forwarded().orElseThrow());
            if (caller.getMethod() == AuthMethod.AUTH_METHOD_UNSPECIFIED) {
                throw refusal("forwarded identity: anonymous (expected: an auth section on all servers)");
            }
            // A new leader may not have applied the token yet.
            return tokens.isRevoked(caller)
                    ? freshness.confirm().thenApply(confirmed -> caller)
                    : CompletableFuture.completedFuture(caller);
        } catch (InvalidProtocolBufferException malformed) {
            throw refusal("forwarded identity: malformed (expected: an Identity message)");
        }
    }

    /** Why the identity is no longer valid. Only handshakes check the expiry of servers and agents, so that a wrong clock does not cut their connections. */
    Optional<Refused> lapsed(Identity caller) {
        if (tokens.isRevoked(caller)) {
            return Optional.of(refusal(describe(caller) + " is revoked (expected: a new one from an admin)"));
        }
        if (tokens.isDisabled(caller)) {
            return Optional.of(
                    refusal("user " + caller.getPrincipal() + ": disabled (expected: an admin to enable it)"));
        }
        // A login token is checked when a call begins. An attached srun outlasts it by days.
        long expires = caller.getMethod() == AuthMethod.AUTH_METHOD_LOGIN ? 0 : caller.getExpiresMillis();
        long now = wallMillis.getAsLong();
        long grace = caller.getMethod() == AuthMethod.AUTH_METHOD_OIDC ? OIDC_STREAM_GRACE_MILLIS : 0;
        if (expires == 0
                || now - grace < expires
                || caller.getRole() == Role.ROLE_SERVER
                || caller.getRole() == Role.ROLE_AGENT) {
            return Optional.empty();
        }
        if (caller.getMethod() == AuthMethod.AUTH_METHOD_OIDC) {
            // Only a stream gets this far. Retryable, so that its client resumes with a refreshed token.
            return Optional.of(Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE, "stream: its OIDC token expired (expected: reconnect)"));
        }
        return Optional.of(refusal(describe(caller) + " expired at " + Instant.ofEpochMilli(expires)
                + " (expected: valid at " + Instant.ofEpochMilli(now) + ", the server's time)"));
    }

    void sampleExpiries(ClusterState state, Samples samples) {
        expiries.sample(
                state,
                caller -> tokens.isRevoked(caller) || tokens.isDisabled(caller),
                wallMillis.getAsLong(),
                samples);
    }

    private static String describe(Identity caller) {
        if (caller.getMethod() == AuthMethod.AUTH_METHOD_LOGIN) {
            return "certificate: " + caller.getCredentialId() + " of " + caller.getHost();
        }
        return (caller.getMethod() == AuthMethod.AUTH_METHOD_CERTIFICATE ? "certificate: " : "token: ")
                + caller.getCredentialId() + " of " + caller.getPrincipal();
    }

    static Refused refusal(String message) {
        return Refused.of(ErrorCode.ERROR_CODE_UNAUTHENTICATED, message);
    }
}
