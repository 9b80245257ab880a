package io.surestate.command.oidc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.function.Supplier;

/** Supplies the ID token of a login to each call, and refreshes it before it expires. Thread-safe; blocks while refreshing. */
final class RefreshingToken implements Supplier<String> {
    private static final long RETRY_MILLIS = 30_000;

    private final LoginStore store;
    private final InstantSource time;
    private OidcTokens tokens;
    private long failedMillis;

    RefreshingToken(LoginStore store, OidcTokens tokens, InstantSource time) {
        this.store = store;
        this.tokens = tokens;
        this.time = time;
    }

    @Override
    public synchronized String get() {
        long now = time.millis();
        if (tokens.isExpired(now) || (tokens.needsRefresh(now) && Math.abs(now - failedMillis) >= RETRY_MILLIS)) {
            try {
                tokens = store.refresh(time);
            } catch (IOException e) {
                failedMillis = now;
                if (tokens.isExpired(now)) {
                    throw new UncheckedIOException(
                            "the login expired and cannot be refreshed: " + e.getMessage() + "; run ssctl login", e);
                }
            }
        }
        return tokens.idToken();
    }
}
