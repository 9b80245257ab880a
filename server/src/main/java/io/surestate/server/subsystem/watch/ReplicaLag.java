package io.surestate.server.subsystem.watch;

import io.surestate.api.limits.WatchLimits;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Bounds how far the feed of this server is behind the cluster. A server that is cut off from the quorum, or applies
 * nothing, cannot tell that from an idle cluster by itself, so it makes a linearizable read every second while it has
 * watchers. Thread-safe.
 */
final class ReplicaLag {
    /** Polls are counted instead of seconds, so that a server which was paused tries again before it gives up. */
    static final int UNCONFIRMED_POLLS_MAX = 6;

    private static final long LAG_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(WatchLimits.WATCH_LAG_MILLIS_MAX);

    private final Supplier<CompletableFuture<Long>> linearizableRead;
    private final LongSupplier newestInFeed;
    private final LongSupplier monotonicNanos;
    private final AtomicLong polls = new AtomicLong();
    private final AtomicReference<Confirmation> newest;

    /** Everything that the cluster had committed at that time and poll is in the revision. */
    private record Confirmation(long nanos, long poll, long revision) {}

    /** @param linearizableRead completes with the revision of its view */
    ReplicaLag(
            Supplier<CompletableFuture<Long>> linearizableRead,
            LongSupplier newestInFeed,
            LongSupplier monotonicNanos) {
        this.linearizableRead = linearizableRead;
        this.newestInFeed = newestInFeed;
        this.monotonicNanos = monotonicNanos;
        newest = new AtomicReference<>(new Confirmation(monotonicNanos.getAsLong() - LAG_NANOS_MAX, 0, 0));
    }

    /** Returns whether watchers may get messages. A view is published a moment before the feed has its changes. */
    boolean isWithinLimit() {
        Confirmation last = Objects.requireNonNull(newest.get());
        return monotonicNanos.getAsLong() - last.nanos() < LAG_NANOS_MAX && newestInFeed.getAsLong() >= last.revision();
    }

    /** Counts a second with watchers, and returns whether they should go to another server. */
    boolean poll() {
        return polls.incrementAndGet() - Objects.requireNonNull(newest.get()).poll() >= UNCONFIRMED_POLLS_MAX;
    }

    /** Makes a linearizable read, and fails as that does. It proves nothing about the time after its start. */
    CompletableFuture<Void> confirm() {
        long nanos = monotonicNanos.getAsLong();
        long poll = polls.get();
        return linearizableRead
                .get()
                .thenAccept(revision -> newest.updateAndGet(
                        before -> nanos - before.nanos() >= 0 ? new Confirmation(nanos, poll, revision) : before));
    }
}
