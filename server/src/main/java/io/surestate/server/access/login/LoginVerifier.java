package io.surestate.server.access.login;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.surestate.api.Tokens;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import io.surestate.tls.LoginToken;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Checks the signature and the expiry of login tokens, on a thread that starts with the first. Thread-safe; never blocks the caller. */
public final class LoginVerifier implements AutoCloseable {
    /** By so much the clock of a host may be ahead. If it is behind, its tokens merely last less long. */
    private static final Duration CLOCK_AHEAD_MAX = Duration.ofMinutes(5);

    private static final int QUEUED_MAX = 1_024;
    /** In groups; a token counts as at least 16. */
    private static final int CACHED_MAX = 1 << 17;

    private final Supplier<List<X509Certificate>> authorities;
    private final InstantSource time;
    private final Cache<String, LoginToken> verified = CacheBuilder.newBuilder()
            .maximumWeight(CACHED_MAX)
            .weigher((String hash, LoginToken token) -> 16 + token.groups().size())
            .expireAfterWrite(LoginToken.LIFETIME)
            .build();
    private final ExecutorService checker = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED_MAX),
            new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("surestate-login")
                    .build());

    public LoginVerifier(Supplier<List<X509Certificate>> authorities, InstantSource time) {
        this.authorities = authorities;
        this.time = time;
    }

    /** Fails with {@link Refused}. */
    public CompletableFuture<LoginToken> verify(String token) {
        String hash = Tokens.sha256Hex(token);
        LoginToken known = verified.getIfPresent(hash);
        try {
            return (known == null
                            ? CompletableFuture.supplyAsync(() -> check(token, hash), checker)
                            : CompletableFuture.completedFuture(known))
                    .thenApply(this::unexpired);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                    "login token: too many await verification (expected: try again)"));
        }
    }

    private LoginToken check(String token, String hash) {
        try {
            // The calls of a burst queue up with the same token.
            LoginToken known = verified.getIfPresent(hash);
            LoginToken checked = known == null ? LoginToken.verify(token, authorities.get()) : known;
            verified.put(hash, checked);
            return checked;
        } catch (GeneralSecurityException invalid) {
            throw refusal(String.valueOf(invalid.getMessage()));
        }
    }

    private LoginToken unexpired(LoginToken token) {
        Instant now = time.instant();
        if (!token.expires().isAfter(now)
                || token.expires().isAfter(now.plus(LoginToken.LIFETIME).plus(CLOCK_AHEAD_MAX))) {
            throw refusal("valid until " + token.expires() + ", and the server's time is " + now
                    + " (expected: a fresh token, and correct clocks)");
        }
        return token;
    }

    private static Refused refusal(String problem) {
        return Refused.of(ErrorCode.ERROR_CODE_UNAUTHENTICATED, "login token: " + problem);
    }

    @Override
    public void close() {
        checker.shutdownNow();
    }
}
