package io.surestate.bench.harness;

import io.surestate.testkit.cluster.Api;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Waits until a given number of nodes is READY. */
public final class ReadyNodes {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private ReadyNodes() {}

    public static void await(Api api, long nodes) throws InterruptedException {
        await(() -> api.status().getNodesReady(), nodes);
    }

    public static void await(LongSupplier ready, long nodes) throws InterruptedException {
        StallTimeout.ORDINARY.awaitNone(
                () -> nodes - ready.getAsLong(),
                POLL_INTERVAL,
                () -> ready.getAsLong() + " of " + nodes + " nodes are ready");
    }
}
