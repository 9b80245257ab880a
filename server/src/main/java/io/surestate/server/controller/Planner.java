package io.surestate.server.controller;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a controller's planning on a worker, one run at a time, and hands the result back on the leader loop if the term
 * still lasts. A new term finds the planner ready, so the work must change nothing that a later term uses.
 *
 * <p>A bug in the work costs that run: it is logged and counted, and the planner backs off. Stopping the server would not
 * help, since the next leader plans on the same state. An error of the JVM, such as a lack of memory, is fatal.
 *
 * <p>Only the leader loop calls it, except where a method says otherwise.
 */
public final class Planner {
    static final long BACKOFF_MILLIS_MIN = 100;
    static final long BACKOFF_MILLIS_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(Planner.class);

    private final String name;
    private final ControllerContext context;
    private final Executor worker;
    private final AtomicLong busyNanos = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    /** The fields below describe this term. */
    private long term = -1;

    private boolean busy;
    private long backoffMillis;
    private long failedAtNanos;

    /**
     * @param name the name of its controller, which labels its metrics
     * @param worker runs one task at a time, in order
     */
    public Planner(String name, ControllerContext context, Executor worker) {
        this.name = name;
        this.context = context;
        this.worker = worker;
    }

    /** Tells whether a run of this term has yet to hand back its result. */
    public boolean isBusy() {
        followTerm();
        return busy;
    }

    /** Tells whether the planner is neither busy nor backing off. */
    public boolean isReady() {
        return !isBusy()
                && (backoffMillis == 0 || now() - failedAtNanos >= TimeUnit.MILLISECONDS.toNanos(backoffMillis));
    }

    /** Starts a run whose failure leaves the controller nothing to undo. */
    public <R> void plan(Supplier<R> work, Consumer<R> planned) {
        plan(work, planned, defect -> {});
    }

    /** Starts a run. One of the callbacks follows on the leader loop, unless the term ends first. The planner must not be busy. */
    public <R> void plan(Supplier<R> work, Consumer<R> planned, Consumer<Throwable> failed) {
        if (isBusy()) {
            throw new IllegalStateException("planner " + name + ": busy (expected: one run at a time)");
        }
        long begunIn = term;
        busy = true;
        worker.execute(() -> {
            long began = now();
            Runnable outcome = attempt(work, planned, failed);
            busyNanos.addAndGet(now() - began);
            context.proposals().onLoop(begunIn, outcome);
        });
    }

    /** Runs the work, and returns what the leader loop does with its outcome. */
    private <R> Runnable attempt(Supplier<R> work, Consumer<R> planned, Consumer<Throwable> failed) {
        try {
            R result = work.get();
            return () -> {
                busy = false;
                backoffMillis = 0;
                planned.accept(result);
            };
        } catch (RuntimeException | StackOverflowError | AssertionError defect) {
            countFailure(defect);
            return () -> {
                busy = false;
                backoffMillis = Math.min(BACKOFF_MILLIS_MAX, Math.max(BACKOFF_MILLIS_MIN, 2 * backoffMillis));
                failedAtNanos = now();
                failed.accept(defect);
            };
        } catch (Throwable fatal) {
            context.onFault().accept(fatal);
            return () -> {};
        }
    }

    /** Logs and counts a bug. Work that catches one itself, in order to go on, calls this. Any thread may call this. */
    public void countFailure(Throwable defect) {
        failures.incrementAndGet();
        LOG.error("Planner {} failed", name, defect);
    }

    /** Runs a task on the worker between two runs, and counts its time. The task handles its own errors. Any thread may call this. */
    public void betweenRuns(Runnable task) {
        worker.execute(() -> {
            long began = now();
            try {
                task.run();
            } finally {
                busyNanos.addAndGet(now() - began);
            }
        });
    }

    public String name() {
        return name;
    }

    /** Returns the time that the worker has spent for this planner. Any thread may call this. */
    public long busyNanos() {
        return busyNanos.get();
    }

    /** Returns the number of bugs that this planner has met. Any thread may call this. */
    public long failures() {
        return failures.get();
    }

    private void followTerm() {
        if (term != context.proposals().term()) {
            term = context.proposals().term();
            busy = false;
            backoffMillis = 0;
        }
    }

    private long now() {
        return context.monotonicNanos().getAsLong();
    }
}
