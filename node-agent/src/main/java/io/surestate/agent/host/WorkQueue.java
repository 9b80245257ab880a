package io.surestate.agent.host;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs work in order on one thread, and goes on with further threads when that one hangs. So a burst of work needs few threads, and
 * work that never returns delays the rest only until {@link #replaceStalled} notices it. Thread-safe.
 */
public final class WorkQueue implements Executor {
    private final Executor threads;
    private final Deque<Runnable> waiting = new ArrayDeque<>();

    /** Counts the workers that have not been replaced. */
    private int workers;

    /** A worker of an earlier generation has been replaced, and exits when its work returns. */
    private long generation;

    private boolean advanced;

    /** Takes an executor that has a thread for each worker. */
    public WorkQueue(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable work) {
        long current;
        synchronized (this) {
            waiting.add(work);
            if (workers > 0) {
                return;
            }
            workers = 1;
            advanced = true;
            current = generation;
        }
        start(current);
    }

    /** Replaces the workers by twice as many, unless one has taken work since the previous call. The owner calls this at an interval. */
    public void replaceStalled() {
        int fresh;
        long current;
        synchronized (this) {
            if (advanced) {
                advanced = false;
                return;
            }
            workers = Math.min(2 * workers, waiting.size());
            fresh = workers;
            current = ++generation;
        }
        for (int started = 0; started < fresh; started++) {
            start(current);
        }
    }

    /** Waits at most so long until all work has returned or its worker was replaced, and returns whether that is so. */
    public synchronized boolean awaitIdle(long millis) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (workers > 0 && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return workers == 0;
    }

    private void start(long own) {
        threads.execute(() -> {
            for (Optional<Runnable> work = take(own, true); work.isPresent(); work = take(own, false)) {
                work.get().run();
            }
        });
    }

    private synchronized Optional<Runnable> take(long own, boolean first) {
        if (own != generation) {
            // A worker that was replaced before it began was only slow to start.
            return first ? Optional.ofNullable(waiting.poll()) : Optional.empty();
        }
        advanced = true;
        if (waiting.isEmpty() && --workers == 0) {
            notifyAll();
        }
        return Optional.ofNullable(waiting.poll());
    }
}
