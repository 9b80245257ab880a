package io.surestate.agent.storage;

import io.surestate.agent.launch.TaskDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the directories of running tasks, each on a thread of its own, and marks a task that is beyond its limit. Its supervisor then
 * kills it. Only the agent thread calls {@link #poll}, and any thread the rest.
 */
final class StorageMeter {
    private static final Logger LOG = LoggerFactory.getLogger(StorageMeter.class);
    private static final long PAUSE_MILLIS_MIN = 2_000;

    /** A directory with millions of files is read during at most a tenth of the time. */
    private static final long PAUSE_FACTOR = 9;

    private final Path tasksDir;
    private final Executor workers;
    private final Map<String, Watch> watches = new ConcurrentHashMap<>();

    private static final class Watch {
        private final Scratch scratch;
        private final long limitBytes;
        private Optional<CompletableFuture<Void>> measurement = Optional.empty();
        private long beganMillis;
        private long dueMillis;
        private volatile long usedBytes;

        Watch(Scratch scratch, long limitBytes) {
            this.scratch = scratch;
            this.limitBytes = limitBytes;
        }
    }

    StorageMeter(Path tasksDir, Executor workers) {
        this.tasksDir = tasksDir;
        this.workers = workers;
    }

    void watch(Scratch scratch, long limitBytes) {
        watches.put(scratch.allocationId(), new Watch(scratch, limitBytes));
    }

    void forget(String allocationId) {
        watches.remove(allocationId);
    }

    /** Returns the last measurement of a task, or 0 if there is none. */
    long usedBytes(String allocationId) {
        Watch watch = watches.get(allocationId);
        return watch == null ? 0 : watch.usedBytes;
    }

    void poll(long nowMillis) {
        for (Watch watch : watches.values()) {
            if (watch.measurement.filter(CompletableFuture::isDone).isPresent()) {
                watch.measurement = Optional.empty();
                watch.dueMillis =
                        nowMillis + Math.max(PAUSE_MILLIS_MIN, PAUSE_FACTOR * (nowMillis - watch.beganMillis));
            } else if (watch.measurement.isEmpty() && nowMillis >= watch.dueMillis) {
                watch.beganMillis = nowMillis;
                watch.measurement = Optional.of(CompletableFuture.runAsync(() -> measure(watch), workers));
            }
        }
    }

    private void measure(Watch watch) {
        watch.scratch.usedBytes(watch.limitBytes).ifPresent(bytes -> watch.usedBytes = bytes);
        if (watch.usedBytes > watch.limitBytes) {
            TaskDirectory task = new TaskDirectory(tasksDir.resolve(watch.scratch.allocationId()));
            try {
                task.mark(task.storageExceededMark());
            } catch (IOException failed) {
                LOG.warn(
                        "Allocation {} exceeds its storage, but could not be marked: {}", task.id(), failed.toString());
            }
        }
    }
}
