package io.surestate.server.access.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.api.Tokens;
import io.surestate.api.access.Portals;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.JobVisibility;
import io.surestate.api.v1.Token;
import io.surestate.server.access.login.LoginIdentities;
import io.surestate.server.api.FormerMembers;
import io.surestate.server.api.OwnerCredentials;
import io.surestate.server.api.Visibility;
import io.surestate.server.federation.RegionTokens;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.tls.LoginToken;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Finds tokens, logins and revocations in this server's state and configuration. Thread-safe. */
final class TokenLookup {
    private final Supplier<ClusterState> state;
    private final Optional<Token> bootstrap;
    private final LoginIdentities logins = new LoginIdentities();

    TokenLookup(Supplier<ClusterState> state, Optional<Token> bootstrap) {
        this.state = state;
        this.bootstrap = bootstrap;
    }

    /** The identity behind a token, even a revoked or expired one. */
    Optional<Identity> identity(String sha256) {
        Predicate<Token> matches =
                token -> MessageDigest.isEqual(token.getSha256().getBytes(UTF_8), sha256.getBytes(UTF_8));
        return bootstrap
                .filter(matches)
                .or(() -> state.get().token(Tokens.id(sha256)).filter(matches))
                .map(token -> Identity.newBuilder()
                        .setPrincipal(token.getName())
                        .setRole(token.getRole())
                        .setTenant(token.getTenant())
                        .setMethod(AuthMethod.AUTH_METHOD_TOKEN)
                        .setCredentialId(token.getId())
                        .setExpiresMillis(token.getExpiresMillis())
                        .build());
    }

    /** The peer region behind a region token. Throws if it is not valid. */
    Identity peer(String token, long nowMillis) {
        return RegionTokens.identify(state.get(), token, nowMillis);
    }

    /** The Unix account behind a verified login token. Throws if the host may not vouch for it. */
    Identity login(LoginToken token, Identity host) {
        return logins.of(state.get(), token, host);
    }

    /** Adds what the access policy lets a member see. */
    Identity withPolicy(Identity caller) {
        if (!new Visibility(caller).isMember()) {
            return caller;
        }
        JobVisibility configured = FormerMembers.includes(caller)
                ? JobVisibility.JOB_VISIBILITY_OWN
                : ResourceKinds.ACCESS.of(state.get()).getJobVisibility();
        return caller.toBuilder()
                .setJobVisibility(
                        configured == JobVisibility.JOB_VISIBILITY_UNSPECIFIED
                                ? JobVisibility.JOB_VISIBILITY_ALL
                                : configured)
                .build();
    }

    /** A person at a portal is disabled with the portal, and with the user of the same name. */
    boolean isDisabled(Identity caller) {
        String principal = caller.getPrincipal();
        return isDisabled(Portals.credentialHolder(principal)) || isDisabled(Portals.person(principal));
    }

    private boolean isDisabled(String user) {
        return ResourceKinds.USER.of(state.get(), user).getDisabled();
    }

    /** The principal of a live job; empty for any other uid. */
    String ownerOf(String jobUid) {
        return state.get().job(jobUid).map(entry -> entry.job().getPrincipal()).orElse("");
    }

    boolean isRevoked(Identity caller) {
        if (caller.getMethod() == AuthMethod.AUTH_METHOD_REGION) {
            return RegionTokens.isRevoked(state.get(), caller);
        }
        return OwnerCredentials.isRevoked(state.get(), caller.getCredentialId(), OwnerCredentials.isStored(caller));
    }
}
