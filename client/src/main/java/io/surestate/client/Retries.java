package io.surestate.client;

import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The attempts of one call: which server next, how long to wait, when to give up. Used by the calling thread only. */
final class Retries {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** About 146 years; longer timeouts are cut to it, so that differences of times cannot overflow. */
    private static final long TIMEOUT_NANOS_MAX = Long.MAX_VALUE / 2;

    private final ClusterClient client;
    private final long deadlineNanos;
    private final Set<Endpoint> failedHandshakes = new HashSet<>();
    private int attempts;
    private int hintsFollowed;

    Retries(ClusterClient client, Duration timeout) {
        this.client = client;
        this.deadlineNanos =
                client.clock().nanos() + Math.min(TimeUnit.NANOSECONDS.convert(timeout), TIMEOUT_NANOS_MAX);
    }

    int failedAttempts() {
        return attempts;
    }

    long millisLeft() {
        return Math.max(0, (deadlineNanos - client.clock().nanos()) / NANOS_PER_MILLI);
    }

    /**
     * Records a failed attempt at {@code endpoint} and backs off.
     *
     * @return whether there is a next attempt
     */
    boolean again(Endpoint endpoint, ErrorDetail detail) {
        attempts++;
        boolean hinted = client.endpoints().moveOn(endpoint, detail);
        if (attempts >= ClientLimits.CALL_ATTEMPTS_MAX || millisLeft() == 0 || noHandshakeSucceeds(endpoint, detail)) {
            return false;
        }
        if (hinted
                && detail.getCode() == ErrorCode.ERROR_CODE_NOT_LEADER
                && hintsFollowed++ < ClientLimits.LEADER_HINTS_FOLLOWED_MAX) {
            return true;
        }
        hintsFollowed = 0;
        return waited(client.backoffMillis(attempts, detail));
    }

    /** Backs off as {@link #again} does, but stays with the server. */
    boolean againThere(ErrorDetail detail) {
        return ++attempts < ClientLimits.CALL_ATTEMPTS_MAX && waited(client.backoffMillis(attempts, detail));
    }

    /** Waiting does not repair certificates: gives up at the first repeated failure once every server has failed. */
    private boolean noHandshakeSucceeds(Endpoint endpoint, ErrorDetail detail) {
        return detail.getCode() == ErrorCode.ERROR_CODE_UNAUTHENTICATED
                && !failedHandshakes.add(endpoint)
                && failedHandshakes.containsAll(client.endpoints().listed());
    }

    /** Sleeps, unless the call would be over by then, and returns whether it did. */
    boolean waited(long millis) {
        if (millis >= millisLeft()) {
            return false;
        }
        try {
            client.clock().sleepMillis(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
