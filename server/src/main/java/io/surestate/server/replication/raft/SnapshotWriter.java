package io.surestate.server.replication.raft;

import io.surestate.server.replication.log.LogConsumer;
import io.surestate.server.replication.log.LogConsumer.SnapshotPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes snapshots on a thread of its own, so that entries are applied meanwhile. A written one waits until the log's thread takes and
 * publishes it. Thread-safe.
 */
final class SnapshotWriter implements AutoCloseable {
    private final LogConsumer consumer;
    private final SnapshotStore store;
    private final SnapshotSchedule schedule;
    private final Runnable written;
    private final Consumer<Throwable> failed;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
        Thread made = new Thread(task, "snapshots");
        made.setDaemon(true);
        return made;
    });

    private boolean writing;
    private @Nullable Written finished;

    /** A complete, durable snapshot that is not published yet. */
    record Written(Path directory, SnapshotPosition position) {}

    /**
     * @param written called on the writer's thread when a snapshot waits to be taken
     * @param failed called where none could be written
     */
    SnapshotWriter(
            LogConsumer consumer,
            SnapshotStore store,
            SnapshotSchedule schedule,
            Runnable written,
            Consumer<Throwable> failed) {
        this.consumer = consumer;
        this.store = store;
        this.schedule = schedule;
        this.written = written;
        this.failed = failed;
    }

    /** Returns at once: begins a snapshot where one is due and none is being written, and reminds of one that still waits to be taken. */
    void writeIfDue() {
        if (begins()) {
            thread.execute(this::writeAndNotify);
        }
    }

    private synchronized boolean begins() {
        if (writing || (finished == null && !schedule.isDue(System.nanoTime()))) {
            return false;
        }
        writing = true;
        return true;
    }

    private void writeAndNotify() {
        try {
            if (!hasWritten()) {
                write();
            }
        } catch (IOException | RuntimeException cause) {
            failed.accept(cause);
        } finally {
            endWriting();
        }
        if (hasWritten()) {
            written.run();
        }
    }

    private synchronized boolean hasWritten() {
        return finished != null;
    }

    private synchronized void endWriting() {
        writing = false;
        notifyAll();
    }

    private void write() throws IOException {
        Path directory = store.newDirectory();
        schedule.begin(System.nanoTime());
        SnapshotPosition position = consumer.snapshot(directory, store.newestDirectory());
        schedule.end(System.nanoTime());
        if (!position.equals(SnapshotPosition.NONE)) {
            keep(new Written(directory, position));
        }
    }

    private synchronized void keep(Written snapshot) {
        finished = snapshot;
    }

    /** The snapshot that was written last, once. */
    synchronized Optional<Written> take() {
        Optional<Written> taken = Optional.ofNullable(finished);
        finished = null;
        return taken;
    }

    /** Writes what was applied up to now on the caller's thread, after any that is being written. */
    Optional<Written> writeNow() throws IOException {
        awaitIdle();
        write();
        return take();
    }

    private synchronized void awaitIdle() {
        try {
            while (writing) {
                wait();
            }
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
