package io.surestate.agent.cache;

import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.telemetry.InodeCheck;
import io.surestate.daemon.DiskReserve;
import io.surestate.daemon.Program;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps entries on a local disk, each in a directory of its own that appears atomically. Beyond the limits, and when the disk is nearly
 * full, the least recently used are evicted, unless a task needs them. Thread-safe; every call may block.
 */
public final class DiskCache {
    private static final Logger LOG = LoggerFactory.getLogger(DiskCache.class);
    private static final Program.Bounds DISK_BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(30));

    /** The age of this file is that of the entry's last use. */
    private static final String LAST_USE = "used";

    private static final int RESERVE_DIVISOR = 20;
    private static final long RESERVE_BYTES_MIN = 32L << 20;
    private static final long RESERVE_BYTES_MAX = 10L << 30;
    private static final long RESERVE_INODES_MIN = 256;

    /** A kubelet on the same disk evicts pods when a tenth of its bytes or a twentieth of its inodes are free. */
    private static final int KUBELET_DIVISOR = 8;

    private static final String SIZE = "size";
    private static final String FILES = "files";
    private static final String INCOMPLETE = ".new";

    /** This file has the id of the boot that has written the entry, until all of that is on the disk. */
    private static final String UNSYNCED = "unsynced";

    /** An entry has this file while it is still being written in its place. */
    public static final String UNFINISHED = "unfinished";

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final Path directory;
    private final Policy policy;
    private final Predicate<String> isNeeded;
    private final String instance = UUID.randomUUID().toString();

    /**
     * Describes the entries of one cache.
     *
     * @param kind begins the log line of an eviction
     * @param names is a glob that matches the names of all entries
     * @param permissions are those of the cache's directory, such as {@code rwx------}
     */
    public record Policy(String kind, String names, long bytesMax, int entriesMax, String permissions) {}

    /** Describes an entry that is about to be written, or is being written. */
    public record Coming(Space total, Space written) {
        public Coming plus(Coming other) {
            return new Coming(total.plus(other.total), written.plus(other.written));
        }
    }

    /** Fills the empty directory of an entry. */
    public interface Content {
        void writeTo(Path directory) throws IOException;
    }

    /**
     * Touches no file yet.
     *
     * @param directory belongs to this cache alone
     * @param isNeeded says by an entry's name that it must stay
     */
    public DiskCache(Path directory, Policy policy, Predicate<String> isNeeded) {
        this.directory = directory;
        this.policy = policy;
        this.isNeeded = isNeeded;
    }

    /** Returns the space that tasks should find free on a file system of this size. */
    public static long reserveBytes(long totalBytes) {
        return Math.max(RESERVE_BYTES_MIN, Math.min(RESERVE_BYTES_MAX, totalBytes / RESERVE_DIVISOR));
    }

    public Path directory() {
        return directory;
    }

    /** Returns the most that the cache could hold if nothing else were on its disk. */
    public Space capacity() {
        Path disk = Files.isDirectory(directory)
                ? directory
                : directory.resolve("..").normalize();
        long bytes = disk.toFile().getTotalSpace();
        long inodes = new InodeCheck(disk).total();
        Space most = new Space(bytes, inodes).minus(reserve(bytes, inodes));
        return new Space(Math.min(policy.bytesMax(), most.bytes()), inodes == 0 ? Long.MAX_VALUE : most.files());
    }

    /** Caches give way well before a task is stopped or a pod is evicted. */
    private static Space reserve(long bytes, long inodes) {
        return new Space(
                Math.max(Math.max(reserveBytes(bytes), bytes / KUBELET_DIVISOR), DiskReserve.bytes(bytes) * 3 / 2),
                Math.max(RESERVE_INODES_MIN, inodes / KUBELET_DIVISOR));
    }

    /** Returns the directory of an entry if it is cached, which counts as a use. The entry must be needed already. */
    public synchronized Optional<Path> find(String name) {
        Path home = directory.resolve(name);
        if (!Files.isDirectory(home) || isTorn(home)) {
            return Optional.empty();
        }
        var _ = home.resolve(LAST_USE).toFile().setLastModified(System.currentTimeMillis());
        return Optional.of(home);
    }

    /** Returns whether a power cut may have left the entry with empty files. */
    private static boolean isTorn(Path home) {
        try {
            return !Arrays.equals(Files.readAllBytes(home.resolve(UNSYNCED)), Files.readAllBytes(BOOT_ID));
        } catch (IOException failed) {
            return !(failed instanceof NoSuchFileException);
        }
    }

    private void create() throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(policy.permissions()));
    }

    /** Adds an entry that is not cached. If that fails, nothing of it remains. It outlasts a power cut only after {@link #sync}. */
    public Path add(String name, Content content) throws IOException {
        create();
        Path fresh = incomplete();
        Path home = directory.resolve(name);
        try {
            Files.write(Files.createDirectory(fresh).resolve(UNSYNCED), Files.readAllBytes(BOOT_ID));
            DurableFiles.sync(fresh);
            content.writeTo(fresh);
            Files.createFile(fresh.resolve(LAST_USE));
            var _ = size(fresh);
            var _ = discard(name, any -> !isTorn(home));
            synchronized (this) {
                if (!Files.isDirectory(home)) {
                    Files.move(fresh, home, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        } finally {
            boolean interrupted = Thread.interrupted();
            DurableFiles.removeTree(fresh);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return home;
    }

    /** Writes the new entries through to the disk. */
    public void sync() throws IOException {
        List<Path> marks = entries(policy.names()).stream()
                .filter(home -> Files.exists(home.resolve(UNSYNCED)) && !isTorn(home))
                .filter(home -> !Files.exists(home.resolve(UNFINISHED)))
                .map(home -> home.resolve(UNSYNCED))
                .toList();
        for (Path mark : marks) {
            // The entry may be evicted and added again meanwhile, and then has another mark.
            long written = mark.toFile().lastModified();
            new Program("sync", DISK_BOUNDS).execute(List.of("--file-system", directory.toString()));
            synchronized (this) {
                if (mark.toFile().lastModified() == written) {
                    Files.deleteIfExists(mark);
                }
            }
        }
    }

    /** Evicts entries until that many more bytes fit within the limit and on the disk, or none can be evicted. */
    public void evict(long neededBytes) throws IOException {
        var _ = evict(sizes(), Map.of("", new Coming(new Space(neededBytes, 0), Space.NONE)));
    }

    /** Returns whether these entries, given by their names, would fit once all that may be evicted is gone. */
    public boolean hasRoom(Map<String, Coming> coming) throws IOException {
        create();
        return fits(sizes(), coming, name -> !isNeeded.test(name) && !coming.containsKey(name));
    }

    /** Evicts entries so that the coming ones fit, and returns whether they do. It evicts nothing unless they can. */
    public boolean makeRoom(Map<String, Coming> coming) throws IOException {
        return hasRoom(coming) && evict(sizes(), coming);
    }

    private boolean evict(Map<String, Space> sizes, Map<String, Coming> coming) throws IOException {
        for (String name : List.copyOf(sizes.keySet())) {
            if (sizes.size() <= policy.entriesMax() && fits(sizes, coming, any -> false)) {
                return true;
            }
            if (!coming.containsKey(name) && remove(name)) {
                sizes.remove(name);
            }
        }
        return fits(sizes, coming, any -> false);
    }

    private boolean fits(Map<String, Space> sizes, Map<String, Coming> coming, Predicate<String> isGone) {
        Space kept = Space.NONE;
        Space freed = Space.NONE;
        for (Map.Entry<String, Space> entry : sizes.entrySet()) {
            if (isGone.test(entry.getKey())) {
                freed = freed.plus(entry.getValue());
            } else {
                kept = kept.plus(entry.getValue());
            }
        }
        Coming all = coming.entrySet().stream()
                .filter(entry -> !sizes.containsKey(entry.getKey()))
                .map(Map.Entry::getValue)
                .reduce(new Coming(Space.NONE, Space.NONE), Coming::plus);
        File disk = directory.toFile();
        InodeCheck.Counts inodes = new InodeCheck(directory).counts();
        Space needed = all.total().minus(all.written()).plus(reserve(disk.getTotalSpace(), inodes.total()));
        return kept.plus(all.total()).bytes() <= policy.bytesMax()
                && needed.minus(freed).isWithin(new Space(disk.getUsableSpace(), inodes.free()));
    }

    /** Returns the size of each entry by its name, the least recently used first. */
    private Map<String, Space> sizes() throws IOException {
        Map<String, Space> sizes = new LinkedHashMap<>();
        for (Path home : entries(policy.names())) {
            sizes.put(String.valueOf(home.getFileName()), size(home));
        }
        return sizes;
    }

    /** Removes what an earlier agent left incomplete. */
    public void sweep() throws IOException {
        for (Path left : entries("*" + INCOMPLETE)) {
            if (!String.valueOf(left.getFileName()).startsWith(instance)) {
                delete(left);
            }
        }
        for (Path home : entries(policy.names())) {
            var _ = discard(String.valueOf(home.getFileName()), name -> !isTorn(home) || isNeeded.test(name));
        }
    }

    private boolean remove(String name) throws IOException {
        return discard(name, isNeeded);
    }

    /** Removes an entry unless it must stay, and returns whether it did. */
    public boolean discard(String name, Predicate<String> stays) throws IOException {
        Path home = directory.resolve(name);
        Path evicted = incomplete();
        synchronized (this) {
            if (stays.test(name) || !Files.isDirectory(home)) {
                return false;
            }
            Files.move(home, evicted, StandardCopyOption.ATOMIC_MOVE);
        }
        LOG.info("{} evicted: {}", policy.kind(), name);
        delete(evicted);
        return true;
    }

    /** A part of an entry may belong to an account, and is only deleted safely as a tree of its own. */
    private static void delete(Path home) throws IOException {
        Path data = home.resolve("data");
        if (Files.isDirectory(data, LinkOption.NOFOLLOW_LINKS)) {
            DurableFiles.removeTree(data);
        }
        DurableFiles.removeTree(home);
    }

    /** Measures an entry again that has been written in its place. */
    public static void remeasure(Path home) throws IOException {
        note(home, new Space(du(home, "-B1"), du(home, "--inodes")));
    }

    /** Files that vanish meanwhile make du fail, but it still prints the sum. */
    private static long du(Path home, String unit) {
        return new Program("sh", DISK_BOUNDS)
                                .run(List.of("-c", "du -sx $0 -- \"$1\" 2>/dev/null; true", unit, home.toString()))
                        instanceof Program.Output usage
                ? Long.parseLong("0" + usage.text().split("\t", 2)[0])
                : 0;
    }

    /** Records the size of an entry that is being added, which then need not be measured. */
    public static void note(Path home, Space size) throws IOException {
        Files.writeString(home.resolve(SIZE), Long.toString(size.bytes()));
        Files.writeString(home.resolve(FILES), Long.toString(size.files()));
    }

    /** Measures an entry once. One that another thread has just evicted takes nothing. */
    public static Space size(Path home) throws IOException {
        return new Space(usage(home, SIZE, "-B1"), usage(home, FILES, "--inodes"));
    }

    private static long usage(Path home, String note, String unit) throws IOException {
        Path noted = home.resolve(note);
        try {
            String text = Files.exists(noted) ? Files.readString(noted, StandardCharsets.ISO_8859_1) : "";
            if (!text.matches("[0-9]{1,18}")) {
                long measured = du(home, unit);
                text = measured == 0 ? "" : Long.toString(measured);
                Files.writeString(noted, text, StandardCharsets.US_ASCII);
            }
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NoSuchFileException evicted) {
            return 0;
        }
    }

    /** Returns the directories of the entries whose names match, the least recently used first. */
    public List<Path> entries(String glob) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        Map<Path, Long> lastUse = new HashMap<>();
        try (DirectoryStream<Path> homes = Files.newDirectoryStream(directory, glob)) {
            homes.forEach(
                    home -> lastUse.put(home, home.resolve(LAST_USE).toFile().lastModified()));
        }
        return lastUse.keySet().stream()
                .sorted(Comparator.comparing(home -> lastUse.getOrDefault(home, 0L)))
                .toList();
    }

    private Path incomplete() {
        return directory.resolve(instance + "." + UUID.randomUUID() + INCOMPLETE);
    }
}
