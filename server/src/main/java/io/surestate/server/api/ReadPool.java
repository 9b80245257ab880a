package io.surestate.server.api;

import io.grpc.Context;
import io.surestate.api.Roles;
import io.surestate.api.access.Portals;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Runs reads whose cost grows with what they return, in the order of a {@link ReadQueue}. Thread-safe. */
public final class ReadPool {
    /** Callers that read much get one of this many processors while they compete. */
    private static final int PROCESSORS_PER_READER = 8;

    private static final int LIGHT_THREADS = 2;

    private final ReadQueue<Runnable> queue;
    private final ScheduledExecutorService threads;
    private final BooleanSupplier writesWait;
    private boolean wakeUpIsDue;

    private ReadPool(
            ReadQueue.Limits limits, IntFunction<ScheduledExecutorService> threads, BooleanSupplier writesWait) {
        this.queue = new ReadQueue<>(limits);
        this.threads = threads.apply(limits.threads());
        this.writesWait = writesWait;
    }

    /** Returns a pool for pages, each of which takes milliseconds. It gets its threads from the function, by their number. */
    public static ReadPool forPages(IntFunction<ScheduledExecutorService> threads, BooleanSupplier writesWait) {
        double share = (double) Runtime.getRuntime().availableProcessors() / PROCESSORS_PER_READER;
        int heavy = (int) Math.ceil(share);
        return new ReadPool(new ReadQueue.Limits(heavy + LIGHT_THREADS, heavy, heavy / share - 1), threads, writesWait);
    }

    /** Returns a pool for reports that may take seconds and much memory, and so run one at a time. */
    public static ReadPool forReports(IntFunction<ScheduledExecutorService> threads) {
        return new ReadPool(new ReadQueue.Limits(1, 1, 0), threads, () -> false);
    }

    /**
     * Runs a read for the current call. It fails with {@link Refused} at the caller's deadline.
     *
     * @param subject tells callers apart on a cluster without authentication, as far as their requests do
     */
    public <R> CompletableFuture<R> submit(String subject, Supplier<R> work) {
        String principal = Portals.credentialHolder(Callers.current().getPrincipal());
        Context call = Context.current();
        CompletableFuture<R> answer = new CompletableFuture<>();

        CompletableFuture<R> result = answer.orTimeout(RequestDeadline.longReadMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? late() : failure));
        synchronized (this) {
            queue.add(
                    principal.equals(Roles.ANONYMOUS) ? principal + " " + subject : principal,
                    () -> call.run(() -> complete(answer, work)),
                    System.nanoTime());
            dispatch();
        }
        return result;
    }

    private static <R> void complete(CompletableFuture<R> answer, Supplier<R> work) {
        if (answer.isDone() || Context.current().isCancelled()) {
            answer.completeExceptionally(late());
            return;
        }
        try {
            answer.complete(work.get());
        } catch (RuntimeException failed) {
            answer.completeExceptionally(failed);
        }
    }

    private static Refused late() {
        return Refused.of(
                ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED,
                "read: not finished in time (expected: a narrower filter or period, a longer timeout, or fewer readers)");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // No caller waits for these tasks.
    private synchronized void dispatch() {
        long now = System.nanoTime();
        for (Optional<ReadQueue.Started<Runnable>> next = queue.start(now); next.isPresent(); next = queue.start(now)) {
            ReadQueue.Started<Runnable> read = next.get();
            threads.execute(() -> run(read));
        }
        if (!wakeUpIsDue && queue.pauseLeft(now) > 0 && queue.hasWaiting()) {
            wakeUpIsDue = true;
            threads.schedule(this::wakeUp, queue.pauseLeft(now), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void wakeUp() {
        wakeUpIsDue = false;
        dispatch();
    }

    private void run(ReadQueue.Started<Runnable> read) {
        long began = System.nanoTime();
        try {
            read.read().run();
        } finally {
            boolean writing = writesWait.getAsBoolean();
            synchronized (this) {
                long now = System.nanoTime();
                queue.finish(read, now - began, writing, now);
                dispatch();
            }
        }
    }
}
