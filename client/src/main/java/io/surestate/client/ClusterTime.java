package io.surestate.client;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.FreezeResponse;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.UnfreezeResponse;
import io.surestate.api.v1.WatchResponse;
import java.util.OptionalLong;

/**
 * Estimates cluster time, in milliseconds, from the latest response plus local monotonic time. Ahead at most by the
 * time the cluster had no leader. Thread-safe.
 */
public final class ClusterTime {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ClientClock clock;
    private boolean known;
    private long observedMillis;
    private long observedNanos;

    ClusterTime(ClientClock clock) {
        this.clock = clock;
    }

    /** Cluster time now; empty until a response has carried it. */
    public synchronized OptionalLong nowMillis() {
        return known ? OptionalLong.of(carriedOn()) : OptionalLong.empty();
    }

    /** Drops an estimate that proved wrong; a restored cluster, for one, goes on from the time of its backup. */
    synchronized void forget() {
        known = false;
    }

    private long carriedOn() {
        return observedMillis + (clock.nanos() - observedNanos) / NANOS_PER_MILLI;
    }

    /** Cluster time at the responding server, or of its last entry if it does not report one. */
    public static long of(GetStatusResponse response) {
        return response.getTimeMillis() == 0 ? response.getMeta().getTimeMillis() : response.getTimeMillis();
    }

    /** Updates the estimate from a response that carries cluster time. */
    void learn(Object reply) {
        if (reply instanceof WatchResponse response) {
            learn(response.getTimeMillis());
        } else if (reply instanceof GetStatusResponse response) {
            learn(of(response));
        } else if (reply instanceof FreezeResponse response) {
            learn(response.getMeta());
        } else if (reply instanceof UnfreezeResponse response) {
            learn(response.getMeta());
        }
    }

    private void learn(ClusterMeta meta) {
        learn(meta.getTimeMillis());
    }

    private synchronized void learn(long millis) {
        if (millis > 0 && (!known || millis > carriedOn())) {
            known = true;
            observedMillis = millis;
            observedNanos = clock.nanos();
        }
    }
}
