package io.surestate.bench.commit;

import io.surestate.api.limits.ApiLimits;

/** How long a load has its outcomes kept, so that it stays below the limit of its principal at any rate. Thread-safe. */
final class OutcomeLifetime {
    private static final long MILLIS_MAX = 8_000;
    /** An outcome is kept for as long as the last so many requests took. After a rise of the rate, up to four such windows are kept at once. */
    private static final int WINDOW_REQUESTS = ApiLimits.REQUESTS_PER_PRINCIPAL_MAX / 5;

    private long millis = MILLIS_MAX;
    private long windowStartMillis;
    private int requests;

    /** Counts a request, and returns when its outcome expires. */
    synchronized long nextExpiry(long nowMillis) {
        if (requests == WINDOW_REQUESTS) {
            millis = Math.min(MILLIS_MAX, nowMillis - windowStartMillis);
            requests = 0;
        }
        if (requests++ == 0) {
            windowStartMillis = nowMillis;
        }
        return nowMillis + millis;
    }
}
