package io.surestate.server.access.oidc;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.nimbusds.jose.jwk.JWKSet;
import io.surestate.api.Names;
import io.surestate.api.Tokens;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.manifest.oidc.OidcProvider;
import io.surestate.server.error.Refused;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates the tokens of configured issuers. Thread-safe; never blocks the caller.
 *
 * <p>One thread checks signatures and one per issuer fetches keys, so an issuer that hangs delays no token whose key is known.
 */
public final class OidcVerifier implements AutoCloseable {
    public static final int TOKEN_CHARS_MAX = 16_384;
    private static final int QUEUED_MAX = 1_024;
    private static final int CACHED_MAX = 10_000;
    private static final int CREDENTIAL_ID_CHARS = 16;

    private record Issuer(OidcIssuer config, IssuerKeys keys) {}

    private record Verified(Identity identity, IdToken.Validity validity, IssuerKeys source, JWKSet keys) {}

    private final Clock clock;
    private final Map<String, Issuer> issuers = new HashMap<>();
    private final Cache<String, Verified> cache =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();
    private final ExecutorService checker;
    private final ExecutorService fetchers;

    /** Contacts no issuer until one of its tokens arrives. */
    public OidcVerifier(List<OidcIssuer> configured, HttpsProxy proxy, Clock clock) {
        OidcIssuer.requireDistinct(configured);
        this.clock = clock;
        ThreadFactory threads = new ThreadFactoryBuilder()
                .setDaemon(true)
                .setNameFormat("oidc-%d")
                .build();
        checker = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUED_MAX), threads);
        fetchers = Executors.newCachedThreadPool(threads);
        for (OidcIssuer each : configured) {
            IssuerKeys keys = new IssuerKeys(new OidcProvider(each.issuer(), each.ca(), proxy), clock, fetchers);
            issuers.put(each.issuer(), new Issuer(each, keys));
        }
    }

    /** Fails with {@link Refused}: UNAUTHENTICATED, or UNAVAILABLE if the token cannot be checked now. */
    public CompletableFuture<Identity> verify(String jwt) {
        CompletableFuture<Identity> result = new CompletableFuture<>();
        CompletableFuture.completedFuture(jwt)
                .thenCompose(this::lookUp)
                .thenAccept(verified -> {
                    verified.validity().check(clock.instant());
                    result.complete(verified.identity());
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(refusal(failure));
                    }
                });
        return result;
    }

    private static Refused refusal(Throwable failure) {
        if (failure.getCause() instanceof RejectedExecutionException) {
            return Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "too many OIDC tokens await verification");
        }
        return failure.getCause() instanceof Refused refused ? refused : IdToken.refused("is malformed");
    }

    private CompletableFuture<Verified> lookUp(String jwt) {
        if (jwt.length() > TOKEN_CHARS_MAX) {
            throw IdToken.refused("length: " + jwt.length() + " (expected: at most " + TOKEN_CHARS_MAX + ")");
        }
        String hash = Tokens.sha256Hex(jwt);
        Verified known = cache.getIfPresent(hash);
        if (known != null && known.keys().equals(known.source().cached())) {
            return CompletableFuture.completedFuture(known);
        }
        return CompletableFuture.completedFuture(jwt)
                .thenComposeAsync(text -> check(IdToken.parse(text)), checker)
                .thenApply(verified -> {
                    cache.put(hash, verified);
                    return verified;
                });
    }

    private CompletableFuture<Verified> check(IdToken token) {
        Issuer issuer = issuers.get(token.text("iss"));
        if (issuer == null) {
            throw IdToken.refused(Names.message("iss", token.text("iss"), "an issuer of auth.oidc"));
        }
        JWKSet cached = issuer.keys().cached();
        if (token.isSignedBy(cached)) {
            return CompletableFuture.completedFuture(accept(token, issuer, cached));
        }
        return issuer.keys()
                .refreshed()
                .thenApplyAsync(
                        keys -> {
                            if (!token.isSignedBy(keys)) {
                                throw IdToken.refused("signature: invalid (expected: by a current key of its issuer)");
                            }
                            return accept(token, issuer, keys);
                        },
                        checker);
    }

    private static Verified accept(IdToken token, Issuer issuer, JWKSet keys) {
        // The id omits the signature, which has several valid encodings: re-encoding must not evade a revocation.
        String signed = new String(token.jwt().getSigningInput(), StandardCharsets.UTF_8);
        Identity identity = token.identity(issuer.config())
                .setCredentialId(Tokens.sha256Hex(signed).substring(0, CREDENTIAL_ID_CHARS))
                .build();
        return new Verified(identity, token.validity(), issuer.keys(), keys);
    }

    @Override
    public void close() {
        checker.shutdown();
        fetchers.shutdownNow();
    }
}
