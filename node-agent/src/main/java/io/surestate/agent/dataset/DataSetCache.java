package io.surestate.agent.dataset;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.cache.Pins;
import io.surestate.agent.launch.TaskView;
import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.DataSet;
import io.surestate.manifest.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the copies of data sets in a {@link DiskCache}. Each is made once, however many tasks wait for it, and is given up when none
 * does. An entry's name is the data set's id and the uid that has read it. Thread-safe; only the methods that say so block.
 */
public final class DataSetCache {
    private static final Logger LOG = LoggerFactory.getLogger(DataSetCache.class);
    private static final String NAMES = "?".repeat(DataSets.ID_CHARS) + "-*";
    private static final long ROOM_POLL_MILLIS = 1_000;

    private final DiskCache disk;
    private final Settings settings;
    private final Executor workers;
    private final Pins pins = new Pins();

    /** Holds the copies that are under way and wanted, by name. */
    private final Map<String, Copy> copies = new ConcurrentHashMap<>();

    /** Holds the name of each copy that has space reserved, which lasts until a cancelled one is deleted. Its monitor orders evictions. */
    private final Map<Copy, String> reservations = new HashMap<>();

    private volatile List<String> stored = List.of();

    /**
     * Configures the cache.
     *
     * @param launcher is the path of {@code launcher.pl}
     * @param dataDir is the agent's
     * @param patience is how long a copy waits for tasks that are about to give up other copies
     */
    public record Settings(Path directory, long bytesMax, Path launcher, Path dataDir, Duration patience) {}

    /** Takes an executor that has a thread for each copy. */
    public DataSetCache(Settings settings, Executor workers) {
        this.settings = settings;
        this.workers = workers;
        this.disk = new DiskCache(
                settings.directory(),
                new DiskCache.Policy("Data set", NAMES, settings.bytesMax(), StagingLimits.COPIES_MAX, "rwx--x--x"),
                name -> pins.contains(idOf(name)));
    }

    private static String idOf(String name) {
        return name.substring(0, DataSets.ID_CHARS);
    }

    /** Keeps the copies of a data set from eviction until it is released as often. */
    synchronized void pin(String id) {
        pins.add(id);
    }

    /** Ends one task's use, which makes the copy the most recently used. It may block. */
    void release(String id) {
        try {
            disk.entries(id + "-*").forEach(home -> disk.find(String.valueOf(home.getFileName())));
        } catch (IOException failed) {
            LOG.warn("Last use of data set {} not recorded: {}", id, failed.toString());
        }
        unpin(id);
    }

    private synchronized void unpin(String id) {
        pins.remove(id);
        if (!pins.contains(id)) {
            for (String name : List.copyOf(copies.keySet())) {
                if (idOf(name).equals(id)) {
                    Optional.ofNullable(copies.remove(name)).ifPresent(copy -> copy.cancelled.complete(null));
                }
            }
        }
    }

    /** Throws unless a task could open the source now. It blocks until the file system answers or the task has ended. */
    void check(TaskView view, String source, CompletableFuture<Void> ended) throws IOException {
        try (Source reader = new Source(settings, view, source)) {
            var _ = ended.thenRun(reader::kill);
            reader.check();
        }
    }

    /** Joins or begins the copy of a data set that is pinned. If the node has that copy, it is complete soon. */
    synchronized Copy obtain(String id, TaskView view, DataSet source) throws IOException {
        if (!pins.contains(id)) {
            throw new IOException("the task was stopped");
        }
        String name =
                id + "-" + view.account().map(own -> Long.toString(own.uid())).orElse("agent");
        Copy joined = copies.get(name);
        if (joined != null) {
            return joined;
        }
        Copy copy = new Copy();
        copies.put(name, copy);
        workers.execute(() -> {
            try {
                Optional<Path> cached = complete(name);
                Path home = cached.isPresent() ? cached.get() : make(name, copy, view, source);
                list();
                copies.remove(name, copy);
                copy.home.complete(home);
            } catch (IOException | RuntimeException failed) {
                copies.remove(name, copy);
                copy.home.completeExceptionally(failed);
            }
        });
        return copy;
    }

    /** An earlier release took a missing mount for a data set without files. */
    private Optional<Path> complete(String name) throws IOException {
        Optional<Path> home = disk.find(name);
        if (home.isPresent()) {
            try (Stream<Path> entries = Files.walk(home.get().resolve("data"))) {
                if (entries.noneMatch(Files::isRegularFile)) {
                    disk.discard(name, any -> false);
                    return Optional.empty();
                }
            }
        }
        return home;
    }

    private Path make(String name, Copy copy, TaskView view, DataSet source) throws IOException {
        try (Source reader = new Source(settings, view, source.getPath())) {
            var _ = copy.cancelled.thenRun(reader::kill);
            TreeWalk.Summary measured = reader.measure(settings.bytesMax());
            awaitRoom(name, copy, measured);
            Path home = disk.add(name, fresh -> {
                reader.copyTo(fresh, measured, copy.copiedBytes::addAndGet);
                // This tells the operator what a directory holds.
                Files.writeString(
                        fresh.resolve("source"), Names.printable(source.getPath() + "@" + source.getVersion()) + "\n");
            });
            LOG.info("Data set copied: {} source={} bytes={}", name, Names.shown(source.getPath()), measured.bytes());
            return home;
        } catch (IOException failed) {
            throw String.valueOf(failed.getMessage()).endsWith("No space left on device")
                    ? new IOException(
                            "the disk of " + settings.directory()
                                    + " has filled up during the copy (expected: free space and inodes)",
                            failed)
                    : failed;
        } finally {
            synchronized (reservations) {
                reservations.remove(copy);
            }
        }
    }

    private void awaitRoom(String name, Copy copy, TreeWalk.Summary size) throws IOException {
        for (long waited = 0; !reserve(name, copy, size.bytes(), size.entries()); waited += ROOM_POLL_MILLIS) {
            copy.lacksRoom = true;
            if (waited >= settings.patience().toMillis() || copy.cancelled.isDone()) {
                throw new IOException("no room for its " + Copy.about(size.bytes()) + " and " + size.entries()
                        + " files beside the data sets in use (expected: free space and inodes in "
                        + settings.directory() + ", within the storage.dataSetCacheSize of "
                        + Quantity.formatBytes(settings.bytesMax()) + ")");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ROOM_POLL_MILLIS));
        }
        copy.lacksRoom = false;
    }

    private boolean reserve(String name, Copy copy, long bytes, long files) throws IOException {
        synchronized (reservations) {
            Map<String, Long> coming = new HashMap<>(Map.of(name, bytes));
            reservations.forEach((other, its) -> coming.merge(its, other.reservedBytes, Long::sum));
            long unwritten = reservations.keySet().stream()
                    .mapToLong(Copy::unwrittenBytes)
                    .sum();
            if (!disk.makeRoom(coming, unwritten + bytes) || !disk.makeInodes(files)) {
                return false;
            }
            copy.reservedBytes = bytes;
            reservations.put(copy, name);
            return true;
        }
    }

    /** Removes what an earlier agent left incomplete, and evicts copies if others have filled the disk. It blocks. */
    public void maintain() {
        try {
            list();
            synchronized (reservations) {
                disk.sweep();
                disk.evict(0);
            }
            list();
        } catch (IOException failed) {
            LOG.warn("Cache of data sets not cleaned: {}", failed.toString());
        }
    }

    private void list() throws IOException {
        synchronized (disk) {
            stored = disk.entries(NAMES).stream()
                    .map(home -> String.valueOf(home.getFileName()))
                    .toList();
        }
    }

    /** Returns the ids of the data sets that the node has or is copying. */
    public List<String> ids() {
        return Stream.concat(copies.keySet().stream(), stored.stream())
                .map(DataSetCache::idOf)
                .distinct()
                .limit(StagingLimits.COPIES_MAX)
                .sorted()
                .toList();
    }
}
