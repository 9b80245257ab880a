package io.surestate.server.share;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Runs the tasks of each principal in order, and takes the principals in turns. So a long queue of one delays another by
 * one task, and cannot get its tasks rejected. Thread-safe.
 */
public final class FairExecutor implements Executor {
    private final Executor threads;
    private final SharedCounter unfinished;
    private final Supplier<String> caller;

    /** The first principal has the next turn. */
    private final Map<String, Queue<Runnable>> waiting = new LinkedHashMap<>();

    private record Turn(String principal, Runnable task) {}

    /**
     * @param threads rejects work only once it is shut down
     * @param limit bounds the tasks that wait or run
     * @param caller names the principal for which the calling thread works
     */
    public FairExecutor(Executor threads, SharedLimit limit, Supplier<String> caller) {
        this.threads = threads;
        this.unfinished = new SharedCounter(limit);
        this.caller = caller;
    }

    @Override
    public void execute(Runnable task) {
        String principal = caller.get();
        if (!unfinished.tryAcquire(principal, 1)) {
            throw new RejectedExecutionException("tasks: " + unfinished.used() + " (expected: fewer)");
        }
        synchronized (waiting) {
            waiting.computeIfAbsent(principal, any -> new ArrayDeque<>()).add(task);
        }
        threads.execute(this::runNext);
    }

    private void runNext() {
        Turn turn = nextTurn();
        try {
            turn.task().run();
        } finally {
            unfinished.release(turn.principal(), 1);
        }
    }

    private Turn nextTurn() {
        synchronized (waiting) {
            String principal = waiting.keySet().iterator().next();
            Queue<Runnable> tasks = Objects.requireNonNull(waiting.remove(principal));
            Turn turn = new Turn(principal, tasks.remove());
            if (!tasks.isEmpty()) {
                waiting.put(principal, tasks);
            }
            return turn;
        }
    }
}
