package io.surestate.agent.dataset;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.cache.Pins;
import io.surestate.agent.cache.Space;
import io.surestate.agent.files.FileHelpers;
import io.surestate.agent.files.HeldFiles;
import io.surestate.agent.launch.TaskView;
import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.DataSetRoom;
import io.surestate.daemon.Program;
import io.surestate.manifest.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
    private static final String DISABLED =
            "refused by this node (expected: an agent whose storage.dataSetCacheSize is not 0)";
    private static final long ROOM_POLL_MILLIS = 250;
    private static final Program.Bounds FIND_BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(10));

    /** This stands for a data set that has not been measured. */
    private static final Space LEAST = new Space(1, 1);

    /** A source that proves larger than it was measured gets this part more, so that it need not ask for each file. */
    private static final int GROWTH_DIVISOR = 32;

    private final DiskCache disk;
    private final Settings settings;
    private final Executor workers;
    private final Pins pins = new Pins();
    private final Reservations reservations;
    private final Space capacity;
    private final KnownSizes sizes;

    /** Holds the copies that are under way and wanted, by name. */
    private final Map<String, Copy> copies = new ConcurrentHashMap<>();

    private volatile List<String> stored = List.of();

    /** Throws if the disk of the cache cannot be used now. It may block. */
    public interface DiskCheck {
        void require() throws IOException;
    }

    /**
     * Configures the cache.
     *
     * @param launcher is the path of {@code launcher.pl}
     * @param dataDir is the agent's
     * @param patience is how long a copy waits for tasks that are about to give up other copies
     */
    public record Settings(
            Path directory, long bytesMax, Path launcher, Path dataDir, Duration patience, DiskCheck diskCheck) {}

    /** Takes an executor that has a thread for each copy. It blocks. */
    public DataSetCache(Settings settings, Executor workers) {
        this.settings = settings;
        this.workers = workers;
        this.disk = new DiskCache(
                settings.directory(),
                new DiskCache.Policy("Data set", NAMES, settings.bytesMax(), StagingLimits.COPIES_MAX, "rwx--x--x"),
                name -> pins.contains(idOf(name)));
        this.reservations = new Reservations(disk);
        this.capacity = disk.capacity();
        this.sizes = new KnownSizes(capacity);
    }

    static String nameOf(String id, TaskView view) {
        return id + "-" + view.account().map(own -> Long.toString(own.uid())).orElse("agent");
    }

    static String idOf(String name) {
        return name.substring(0, DataSets.ID_CHARS);
    }

    /** Returns the disk for the result of a set-up command, or throws if it cannot be used. It may block. */
    DiskCache usableDisk() throws IOException {
        settings.diskCheck().require();
        if (settings.bytesMax() == 0) {
            throw new IOException(DISABLED);
        }
        return disk;
    }

    Settings settings() {
        return settings;
    }

    /** Takes note of an entry that was added or has grown, and returns whether what is in use still fits. It blocks. */
    boolean makeRoom() throws IOException {
        boolean fits = reservations.makeRoom();
        list();
        return fits;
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
        try (HeldFiles files = new HeldFiles(settings.launcher(), view.account())) {
            var _ = ended.thenRun(files::kill);
            Source.check(files, view, source);
        }
    }

    /** Joins or begins the copies of a task's data sets, which are pinned. Those that the node has are complete soon. */
    synchronized List<Copy> obtain(List<String> ids, TaskView view, List<DataSet> sources) throws IOException {
        if (!ids.stream().allMatch(pins::contains)) {
            throw new IOException("the task was stopped");
        }
        List<Copy> together = new ArrayList<>();
        List<Runnable> work = new ArrayList<>();
        for (DataSet source : sources) {
            together.add(copies.computeIfAbsent(nameOf(ids.get(together.size()), view), name -> {
                Copy copy = new Copy(name);
                work.add(() -> provide(copy, together, view, source));
                return copy;
            }));
        }
        work.forEach(workers::execute);
        return together;
    }

    private void provide(Copy copy, List<Copy> together, TaskView view, DataSet source) {
        try {
            requireDisk(copy);
            Optional<Path> cached = complete(copy.name);
            Path home = cached.isPresent() ? cached.get() : make(copy, together, view, source);
            copy.measured.complete(DiskCache.size(home));
            list();
            copies.remove(copy.name, copy);
            copy.home.complete(home);
        } catch (IOException | RuntimeException failed) {
            copies.remove(copy.name, copy);
            copy.measured.completeExceptionally(failed);
            copy.home.completeExceptionally(failed);
        }
    }

    private void requireDisk(Copy copy) throws NoRoomException {
        try {
            settings.diskCheck().require();
        } catch (IOException unusable) {
            throw refuse(Map.of(copy.name, LEAST), String.valueOf(unusable.getMessage()));
        }
        if (settings.bytesMax() == 0) {
            throw refuse(Map.of(copy.name, LEAST), DISABLED);
        }
    }

    /** Release 0.8.0 took a missing mount for a data set without files. */
    private Optional<Path> complete(String name) throws IOException {
        Optional<Path> home = disk.find(name);
        if (home.isPresent()
                && new Program("find", FIND_BOUNDS)
                                .run(List.of(home.get() + "/data", "-type", "f", "-printf", "file", "-quit"))
                        instanceof Program.Output found
                && found.text().isEmpty()) {
            disk.discard(name, any -> false);
            return Optional.empty();
        }
        return home;
    }

    private Path make(Copy copy, List<Copy> together, TaskView view, DataSet source) throws IOException {
        if (!source.hasSource()) {
            return make(copy, together, new Source(settings, view, source.getPath()), source);
        }
        try (StepLinks links = new StepLinks();
                FileHelpers helpers =
                        new FileHelpers(settings.launcher(), view.account().isPresent())) {
            var _ = copy.cancelled.thenRun(helpers::close);
            links.fill(source, helpers.forTask(view.account()));
            return make(copy, together, new Source(settings, links.addTo(view), links.path()), source);
        }
    }

    private Path make(Copy copy, List<Copy> together, Source reader, DataSet source) throws IOException {
        try (reader) {
            var _ = copy.cancelled.thenRun(reader::kill);
            copy.measured.complete(reader.measure());
            Map<String, Space> wanted = awaitRoom(copy, together);
            Path home = disk.add(copy.name, fresh -> {
                DiskCache.note(
                        fresh,
                        reader.copyTo(fresh, needed -> grow(copy, wanted, needed), written -> copy.written = written));
                // This tells the operator what a directory holds.
                Files.writeString(
                        fresh.resolve("source"), Names.printable(source.getPath() + "@" + source.getVersion()) + "\n");
            });
            Space size = DiskCache.size(home);
            synchronized (disk) {
                sizes.copied(copy.name, size);
            }
            LOG.info("Data set copied: {} source={} bytes={}", copy.name, Names.shown(source.getPath()), size.bytes());
            return home;
        } catch (IOException failed) {
            throw String.valueOf(failed.getMessage()).endsWith("No space left on device")
                    ? refuse(
                            Map.of(copy.name, copy.measured.getNow(LEAST)),
                            "the disk of " + settings.directory()
                                    + " has filled up during the copy (expected: free space and inodes)")
                    : failed;
        } finally {
            reservations.release(copy);
        }
    }

    /**
     * Reserves the space of a copy once all data sets of its task fit, and returns their sizes. If one of them cannot be read, the
     * task is about to fail and to cancel this copy, unless another task has joined it.
     */
    private Map<String, Space> awaitRoom(Copy copy, List<Copy> together) throws IOException {
        Map<String, Space> wanted = new TreeMap<>();
        for (Copy other : together) {
            other.measured
                    .handle((size, _) -> Optional.ofNullable(size))
                    .applyToEither(copy.cancelled.thenApply(_ -> Optional.empty()), size -> size)
                    .join()
                    .ifPresent(size -> wanted.put(other.name, size));
        }
        boolean allMeasured = together.stream().allMatch(other -> wanted.containsKey(other.name));
        boolean canFit = Space.sum(wanted.values().stream()).isWithin(capacity);
        for (long waited = 0; !copy.cancelled.isDone(); waited += ROOM_POLL_MILLIS) {
            boolean isLast = !canFit || waited >= settings.patience().toMillis();
            if ((allMeasured || isLast) && reservations.reserve(copy, wanted)) {
                copy.lacksRoom = false;
                sizes.accepted(wanted);
                return wanted;
            }
            if (isLast) {
                throw noRoom(wanted);
            }
            copy.lacksRoom = true;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ROOM_POLL_MILLIS));
        }
        throw new IOException("the task was stopped");
    }

    private Space grow(Copy copy, Map<String, Space> wanted, Space needed) throws IOException {
        Space ample = needed.plus(new Space(needed.bytes() / GROWTH_DIVISOR, needed.files() / GROWTH_DIVISOR));
        for (Space size : List.of(ample, needed)) {
            wanted.put(copy.name, size);
            if (reservations.reserve(copy, wanted)) {
                return size;
            }
        }
        throw noRoom(wanted);
    }

    private NoRoomException noRoom(Map<String, Space> wanted) {
        Space sum = Space.sum(wanted.values().stream());
        String size = Words.bytes(sum.bytes()) + " in " + sum.files() + " files"
                + (wanted.size() > 1 ? " with the task's other data sets" : "");
        if (sum.isWithin(capacity)) {
            return refuse(
                    wanted,
                    "no room for " + size + " beside what is in use (expected: free space and inodes in "
                            + settings.directory() + ", within the storage.dataSetCacheSize of "
                            + Quantity.formatBytes(settings.bytesMax()) + ")");
        }
        return refuse(
                wanted,
                "too large: " + size + " (expected: at most "
                        + (sum.bytes() > capacity.bytes() ? Words.bytes(capacity.bytes()) : capacity.files() + " files")
                        + ", which this node's disk and storage.dataSetCacheSize allow)");
    }

    private NoRoomException refuse(Map<String, Space> wanted, String reason) {
        sizes.refused(Map.copyOf(wanted));
        return new NoRoomException(reason);
    }

    /** Cleans the cache, and withdraws the refusals of data sets for which it has room now. It blocks. */
    public void maintain() {
        try {
            list();
            reservations.clean();
            list();
            for (Map<String, Space> wanted : sizes.waiting()) {
                if (hasDisk() && (stored.containsAll(wanted.keySet()) || reservations.hasRoom(wanted))) {
                    sizes.accepted(wanted);
                }
            }
        } catch (IOException failed) {
            LOG.warn("Cache of data sets not cleaned: {}", failed.toString());
        }
    }

    private boolean hasDisk() {
        try {
            settings.diskCheck().require();
            return true;
        } catch (IOException unusable) {
            return false;
        }
    }

    /** Writes new copies through to the disk, for which their tasks need not wait. It blocks. */
    void sync() {
        try {
            disk.sync();
        } catch (IOException failed) {
            LOG.warn("Copies of data sets not written through: {}", failed.toString());
        }
    }

    /** Returns whether {@link #maintain} has nothing to look after. */
    boolean isIdle() {
        return ids().isEmpty() && sizes.waiting().isEmpty();
    }

    /** Returns what placement must know of the cache. */
    public DataSetRoom room() {
        return sizes.report();
    }

    private void list() throws IOException {
        synchronized (disk) {
            stored = disk.entries(NAMES).stream()
                    .map(home -> String.valueOf(home.getFileName()))
                    .toList();
            sizes.stored(stored);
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
