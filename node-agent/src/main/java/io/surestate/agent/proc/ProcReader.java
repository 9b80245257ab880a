package io.surestate.agent.proc;

import io.surestate.agent.host.WorkQueue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Reads the files of other processes in {@code /proc}, and waits only briefly for each. Thread-safe.
 *
 * <p>A process that hangs on a file server or in a driver can hold the lock of its memory map, which a read of its {@code environ},
 * {@code cmdline} or {@code smaps_rollup} takes. One that hangs in {@code execve} holds a lock that {@code stat} and {@code io} take.
 * Such a read keeps one thread until it returns, and the file is not read again meanwhile.
 */
public final class ProcReader {
    private static final long STALL_MILLIS = 100;

    private final Path proc;
    private final Executor threads;
    private final Map<Path, CompletableFuture<?>> overdue = new ConcurrentHashMap<>();

    ProcReader(Path proc, Executor threads) {
        this.proc = proc;
        this.threads = threads;
    }

    /** Returns the text of a file, or nothing if the read hangs. The text is empty if the process is gone. */
    public Optional<String> read(long pid, String file) {
        return Optional.ofNullable(
                readAll(List.of(pid), file, text -> text, Duration.ZERO).get(pid));
    }

    /**
     * Reads one file of each process. The result lacks the processes whose read hangs.
     *
     * @param parse gets the empty text for a process that is gone
     * @param patience is the further time that reads get which are slow by nature
     */
    public <T> Map<Long, T> readAll(Collection<Long> pids, String file, Function<String, T> parse, Duration patience) {
        overdue.values().removeIf(CompletableFuture::isDone);
        WorkQueue queue = new WorkQueue(threads);
        Map<Long, CompletableFuture<T>> reads = new HashMap<>();
        for (long pid : pids) {
            Path path = path(pid, file);
            if (!overdue.containsKey(path)) {
                reads.put(pid, CompletableFuture.supplyAsync(() -> parse.apply(text(path)), queue));
            }
        }
        await(queue, CompletableFuture.allOf(reads.values().toArray(CompletableFuture<?>[]::new)), patience);
        Map<Long, T> results = new HashMap<>();
        reads.forEach((pid, read) -> {
            if (read.isDone()) {
                results.put(pid, read.join());
            } else {
                overdue.put(path(pid, file), read);
            }
        });
        return results;
    }

    private static void await(WorkQueue queue, CompletableFuture<Void> reads, Duration patience) {
        try {
            while (!queue.awaitIdle(STALL_MILLIS)) {
                queue.replaceStalled();
            }
            reads.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException incomplete) {
            // The caller examines each read.
        }
    }

    private Path path(long pid, String file) {
        return proc.resolve(pid + "/" + file);
    }

    /** Reads on the calling thread, and returns the empty text if that fails. */
    static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException gone) {
            return "";
        }
    }
}
