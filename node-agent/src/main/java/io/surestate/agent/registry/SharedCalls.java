package io.surestate.agent.registry;

import io.surestate.agent.oci.ImageException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/** Runs one call per key however many wait for it, and interrupts it when the last of them leaves. One thread at a time. */
final class SharedCalls<K, V> {
    private final Executor workers;
    private final Map<K, Call> running = new HashMap<>();

    /** One run, and who waits for it. */
    final class Call {
        private final K key;
        private final FutureTask<V> task;
        private final Pull progress = new Pull();
        private int waiting;

        private Call(K key, Work<V> work) {
            this.key = key;
            this.task = new FutureTask<>(() -> work.run(progress));
        }

        boolean isDone() {
            return task.isDone();
        }

        Pull progress() {
            return progress;
        }

        /** Only once it is done. */
        V result() throws ImageException {
            try {
                return task.get();
            } catch (ExecutionException failed) {
                Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
                throw new ImageException(
                        cause instanceof ImageException ? String.valueOf(cause.getMessage()) : cause.toString());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new ImageException("the agent is stopping");
            }
        }

        void leave() {
            if (--waiting == 0) {
                task.cancel(true);
                running.remove(key, this);
            }
        }
    }

    interface Work<V> {
        V run(Pull progress) throws IOException;
    }

    SharedCalls(Executor workers) {
        this.workers = workers;
    }

    /** A call that has ended is never joined: a tag may have moved since, and a failure may have passed. */
    Call join(K key, Work<V> work) {
        Call call = running.get(key);
        if (call == null || call.isDone()) {
            call = new Call(key, work);
            running.put(key, call);
            workers.execute(call.task);
        }
        call.waiting++;
        return call;
    }
}
