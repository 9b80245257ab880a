package io.surestate.command.follow;

import io.surestate.command.CliContext;
import io.surestate.command.OutputClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Copies the outputs of tasks, each on a thread of its own. A failure of one is thrown once no other runs. Not thread-safe. */
final class TaskCopies {
    private final CliContext context;
    private final Set<String> running = new HashSet<>();
    private final BlockingQueue<End> ends = new LinkedBlockingQueue<>();
    private Optional<RuntimeException> failure = Optional.empty();

    private record End(String task, TaskOutput output, Optional<RuntimeException> failure) {}

    TaskCopies(CliContext context) {
        this.context = context;
    }

    int count() {
        return running.size();
    }

    boolean has(String task) {
        return running.contains(task);
    }

    void start(String task, TaskOutput output, Consumer<TaskOutput> copier) {
        running.add(task);
        context.threads()
                .newThread(() -> {
                    Optional<RuntimeException> failed = Optional.of(new IllegalStateException("output not copied"));
                    try {
                        copier.accept(output);
                        failed = Optional.empty();
                    } catch (RuntimeException thrown) {
                        failed = Optional.of(thrown);
                    } finally {
                        ends.add(new End(task, output, failed));
                    }
                })
                .start();
    }

    List<TaskOutput> awaitAll() {
        List<TaskOutput> ended = new ArrayList<>();
        while (!running.isEmpty()) {
            ended.addAll(awaitAny(Optional.empty()));
        }
        return ended;
    }

    /** Returns the outputs that have ended, which are none if the limit has passed first. */
    List<TaskOutput> awaitAny(Optional<Duration> limit) {
        List<TaskOutput> ended = new ArrayList<>();
        try {
            long millis = limit.map(Duration::toMillis).orElse(Long.MAX_VALUE);
            for (End end = ends.poll(millis, TimeUnit.MILLISECONDS); end != null; end = ends.poll()) {
                running.remove(end.task());
                ended.add(end.output());
                // The reader of a silent task would never detect the closed pipe.
                if (end.failure().orElse(null) instanceof OutputClosedException closed) {
                    throw closed;
                }
                failure = failure.or(end::failure);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the command has ended");
        } finally {
            context.out().flush();
        }
        if (running.isEmpty() && failure.isPresent()) {
            throw failure.get();
        }
        return ended;
    }
}
