package io.surestate.server.access.oidc;

import com.nimbusds.jose.jwk.JWKSet;
import io.surestate.api.v1.ErrorCode;
import io.surestate.manifest.oidc.OidcProvider;
import io.surestate.server.error.Refused;
import java.io.IOException;
import java.text.ParseException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cached signing keys of one issuer, with at most one fetch in progress. Thread-safe; never blocks.
 *
 * <p>Ages are absolute differences, so nothing stays fresh or rate-limited because it was stamped by a clock that ran ahead.
 */
final class IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final Duration REFRESH_AFTER = Duration.ofMinutes(5);
    private static final Duration AGE_MAX = Duration.ofHours(1);
    private static final Duration FETCH_INTERVAL_MIN = Duration.ofSeconds(5);
    private static final int WAITERS_MAX = 1_024;

    private final OidcProvider provider;
    private final Clock clock;
    private final Executor fetcher;

    private JWKSet keys = new JWKSet();
    private Instant fetchedAt = Instant.MIN;
    private Instant attemptedAt = Instant.MIN;
    private CompletableFuture<JWKSet> attempt = CompletableFuture.completedFuture(keys);
    private int waiters;

    IssuerKeys(OidcProvider provider, Clock clock, Executor fetcher) {
        this.provider = provider;
        this.clock = clock;
        this.fetcher = fetcher;
    }

    /** The keys that may be used now, possibly none. Refreshes old ones in the background. */
    synchronized JWKSet cached() {
        if (isOlder(fetchedAt, REFRESH_AFTER)) {
            startFetch();
        }
        return isOlder(fetchedAt, AGE_MAX) ? new JWKSet() : keys;
    }

    /** The result of a new or very recent fetch. */
    synchronized CompletableFuture<JWKSet> refreshed() {
        startFetch();
        return !attempt.isDone() && ++waiters > WAITERS_MAX ? CompletableFuture.failedFuture(unavailable()) : attempt;
    }

    private void startFetch() {
        if (attempt.isDone() && isOlder(attemptedAt, FETCH_INTERVAL_MIN)) {
            attemptedAt = clock.instant();
            waiters = 0;
            attempt = CompletableFuture.supplyAsync(this::fetch, fetcher);
        }
    }

    private JWKSet fetch() {
        try {
            JWKSet fetched = JWKSet.parse(
                            provider.get(provider.endpoint("jwks_uri")).toString())
                    .toPublicJWKSet();
            synchronized (this) {
                keys = fetched;
                fetchedAt = clock.instant();
            }
            return fetched;
        } catch (IOException | ParseException | RuntimeException e) {
            LOG.warn("Cannot fetch the signing keys of OIDC issuer {}: {}", provider.issuer(), e.toString());
            throw unavailable();
        }
    }

    private Refused unavailable() {
        return Refused.of(
                ErrorCode.ERROR_CODE_UNAVAILABLE,
                "OIDC issuer " + provider.issuer() + ": cannot fetch its signing keys; see the server's log");
    }

    private boolean isOlder(Instant stamp, Duration age) {
        Instant now = clock.instant();
        return stamp.isBefore(now.minus(age)) || stamp.isAfter(now.plus(age));
    }
}
