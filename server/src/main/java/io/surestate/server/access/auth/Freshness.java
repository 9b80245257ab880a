package io.surestate.server.access.auth;

import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Bounds the age of the state that tokens are checked against, also on a server that is cut off from the others. Thread-safe. */
final class Freshness {
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long CONFIRM_SECONDS_MAX = 3;

    private final Supplier<CompletableFuture<?>> linearizableRead;
    private final LongSupplier nanos;
    private final AtomicBoolean refreshing = new AtomicBoolean();

    /** The state has everything that was committed before this time. */
    private final AtomicLong confirmedNanos;

    Freshness(Supplier<CompletableFuture<?>> linearizableRead, LongSupplier nanos) {
        this.linearizableRead = linearizableRead;
        this.nanos = nanos;
        this.confirmedNanos = new AtomicLong(nanos.getAsLong() - AGE_NANOS_MAX);
    }

    /** Refreshes ahead of time, so that a steady stream of calls never waits. */
    boolean isFresh() {
        long age = nanos.getAsLong() - confirmedNanos.get();
        if (age >= AGE_NANOS_MAX) {
            return false;
        }
        if (age >= AGE_NANOS_MAX / 2 && refreshing.compareAndSet(false, true)) {
            confirm().whenComplete((confirmed, failure) -> refreshing.set(false));
        }
        return true;
    }

    /** Completes when the state has everything that was committed before this call. */
    CompletableFuture<?> confirm() {
        long began = nanos.getAsLong();
        return linearizableRead
                .get()
                .copy()
                .orTimeout(CONFIRM_SECONDS_MAX, TimeUnit.SECONDS)
                .handle((view, failure) -> {
                    if (failure != null) {
                        throw Refused.of(
                                ErrorCode.ERROR_CODE_UNAVAILABLE,
                                "token: cannot be verified (expected: a quorum that answers, or a client certificate)");
                    }
                    return confirmedNanos.updateAndGet(before -> began - before > 0 ? began : before);
                });
    }
}
