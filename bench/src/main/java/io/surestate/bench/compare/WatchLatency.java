package io.surestate.bench.compare;

import io.grpc.Context;
import io.surestate.bench.harness.BenchmarkFailed;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the time from the start of a write at the leader until it is acknowledged and the last watcher has it.
 *
 * @param watchers is 0 for a linearizable read after the write instead
 */
record WatchLatency(String title, boolean atLeader, int watchers) {
    static final List<WatchLatency> ALL = List.of(
            new WatchLatency("one watcher at the leader", true, 1),
            new WatchLatency("one watcher at a follower", false, 1),
            new WatchLatency("100 watchers at a follower", false, 100),
            new WatchLatency("1,000 watchers at a follower", false, 1_000),
            new WatchLatency("a read at a follower", false, 0));

    private static final int WRITES = 40;
    private static final long PAUSE_MILLIS = 100;
    private static final int WARM_UP_WRITES = 500;
    private static final AtomicLong NAMES = new AtomicLong();

    /** Returns the median in milliseconds. The pauses let the servers go idle. */
    double measure(WatchedStore store) throws InterruptedException {
        return run(store, WRITES, PAUSE_MILLIS);
    }

    double warmUp(WatchedStore store) throws InterruptedException {
        return run(store, watchers > 1 ? WRITES : WARM_UP_WRITES, 0);
    }

    private double run(WatchedStore store, int writes, long pauseMillis) throws InterruptedException {
        Semaphore received = new Semaphore(0);
        double[] millis = new double[writes];
        try (Context.CancellableContext streams = Context.current().withCancellation()) {
            streams.run(() -> open(store, received));
            await(received);
            for (int write = 0; write < writes; write++) {
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
                String name = "watched-" + NAMES.incrementAndGet();
                long began = System.nanoTime();
                store.write(name);
                if (watchers == 0) {
                    store.read(name);
                }
                await(received);
                millis[write] = (System.nanoTime() - began) / 1e6;
            }
        }
        if (received.availablePermits() > 0) {
            throw new BenchmarkFailed(title + ": more changes arrived than were written");
        }
        Arrays.sort(millis);
        return millis[writes / 2];
    }

    /** The semaphore gets a permit when all watchers have their first message, and whenever all have a write. */
    private void open(WatchedStore store, Semaphore received) {
        AtomicLong messages = new AtomicLong();
        for (int watcher = 0; watcher < watchers; watcher++) {
            AtomicBoolean first = new AtomicBoolean(true);
            store.watch(atLeader, isWrite -> {
                if ((first.getAndSet(false) || isWrite) && messages.incrementAndGet() % watchers == 0) {
                    received.release();
                }
            });
        }
    }

    private void await(Semaphore received) throws InterruptedException {
        if (watchers > 0 && !received.tryAcquire(1, TimeUnit.MINUTES)) {
            throw new BenchmarkFailed(title + ": a watcher got nothing for a minute");
        }
    }
}
