package io.surestate.bench;

import io.surestate.testkit.cluster.Api;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Waits until a given number of nodes is READY. */
final class ReadyNodes {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private ReadyNodes() {}

    static void await(Api api, long nodes) throws InterruptedException {
        await(() -> api.status().getNodesReady(), nodes);
    }

    static void await(LongSupplier ready, long nodes) throws InterruptedException {
        StallTimeout.ORDINARY.awaitNone(
                () -> nodes - ready.getAsLong(),
                POLL_INTERVAL,
                () -> ready.getAsLong() + " of " + nodes + " nodes are ready");
    }
}
