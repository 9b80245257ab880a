package io.surestate.agent.copier;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs steps in order, while the walk and the workers are some entries ahead. Only the walk's thread uses it. */
final class Pipeline {
    /** A step may keep a descriptor open, so few wait at a time. */
    private static final int AHEAD_MAX = 256;

    private final SourceTree tree;
    private final Executor workers;
    private final Deque<Pending> pending = new ArrayDeque<>();

    interface Step {
        void run() throws IOException;
    }

    interface Work<T> {
        T get() throws IOException;
    }

    interface Result<T> {
        void accept(T result) throws IOException;
    }

    private record Pending(String path, Step step) {}

    Pipeline(SourceTree tree, Executor workers) {
        this.tree = tree;
        this.workers = workers;
    }

    /** Adds a step, whose failure names this path. */
    void add(String path, Step step) throws IOException {
        pending.add(new Pending(path, step));
        if (pending.size() > AHEAD_MAX) {
            // Half of them at once, so that the threads seldom wake each other.
            finish(AHEAD_MAX / 2);
        }
    }

    /** Gives work to a worker at once, and adds a step for its result. */
    <T> void add(String path, Work<T> work, Result<T> then) throws IOException {
        CompletableFuture<Step> done = CompletableFuture.supplyAsync(() -> attempt(work, then), workers);
        add(path, () -> done.join().run());
    }

    private static <T> Step attempt(Work<T> work, Result<T> then) {
        try {
            T result = work.get();
            return () -> then.accept(result);
        } catch (IOException failed) {
            return () -> {
                throw failed;
            };
        }
    }

    /** Runs steps until so many are left. */
    void finish(int left) throws IOException {
        String reached = tree.at();
        while (pending.size() > left) {
            Pending next = pending.remove();
            tree.at(next.path());
            next.step().run();
        }
        tree.at(reached);
    }
}
