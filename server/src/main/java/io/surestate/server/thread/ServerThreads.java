package io.surestate.server.thread;

import io.surestate.server.share.FairExecutor;
import io.surestate.server.share.SharedLimit;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs a server's leader loop, request pool and background pools, and stops them. Thread-safe. */
public final class ServerThreads implements AutoCloseable {
    private static final int REQUEST_THREADS = 16;
    private static final int REQUESTS_WAITING_MAX = 10_000;

    private final Consumer<Throwable> onFault;
    private final Supplier<String> caller;
    private final List<ExecutorService> background = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService leaderLoop = timers("surestate-leader", 1);
    private final ThreadPoolExecutor requests = bounded("surestate-request", REQUEST_THREADS, REQUESTS_WAITING_MAX);
    private volatile boolean stopping;

    /**
     * @param onFault called when this server has a fatal error; the process must end
     * @param caller names the principal for which the calling thread works
     */
    public ServerThreads(Consumer<Throwable> onFault, Supplier<String> caller) {
        this.caller = caller;
        this.onFault = onFault;
        requests.allowCoreThreadTimeOut(true);
    }

    /** Runs gRPC calls; nothing on it may wait for the apply thread. */
    public Executor requests() {
        return requests;
    }

    /** A pool for slow or periodic work, in which a periodic task that throws is fatal. Its threads start with its first task. */
    public ScheduledExecutorService timers(String name, int threads) {
        ScheduledExecutorService pool = new Timers(threads, named(name), this::fault);
        background.add(pool);
        return pool;
    }

    /** One thread, which serves callers in turns, and rejects the work of those with long queues while this many tasks wait. */
    public Executor worker(String name, int waitingMax) {
        return workers(name, 1, waitingMax);
    }

    /** As {@link #worker}, with several threads. */
    public Executor workers(String name, int threads, int waitingMax) {
        ExecutorService pool = Executors.newFixedThreadPool(threads, named(name));
        background.add(pool);
        return new FairExecutor(pool, SharedLimit.above((long) threads + waitingMax), caller);
    }

    private static ThreadPoolExecutor bounded(String name, int threads, int waitingMax) {
        return new ThreadPoolExecutor(
                threads, threads, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(waitingMax), named(name));
    }

    /** Runs the work on the leader loop, now and after each pause. It must not block. */
    public void repeat(Runnable work, long pauseMillis) {
        onLeaderLoop(() -> {
            work.run();
            if (!stopping) {
                leaderLoop.schedule(() -> repeat(work, pauseMillis), pauseMillis, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** A bug in this work is fatal, so that another server takes over. */
    public void onLeaderLoop(Runnable work) {
        try {
            leaderLoop.execute(fatalOnFailure(work));
        } catch (RejectedExecutionException alreadyStopped) {
            if (!stopping) {
                throw alreadyStopped;
            }
        }
    }

    /** Wraps work without which this server must not go on. */
    public Runnable fatalOnFailure(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (Throwable defect) {
                fault(defect);
            }
        };
    }

    /** Reports a fatal error, unless the server is shutting down. */
    public void fault(Throwable cause) {
        if (!stopping) {
            onFault.accept(cause);
        }
    }

    /** From now on errors are expected, and periodic work is not repeated. */
    public void beginShutdown() {
        stopping = true;
    }

    /** Stops all but the request pool, which still delivers the last replies. */
    public void stopBackground() {
        background.forEach(ExecutorService::shutdownNow);
    }

    @Override
    public void close() {
        requests.shutdownNow();
    }

    /** Makes numbered daemon threads. */
    public static ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        return work -> {
            Thread thread = new Thread(work, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }
}
