package io.surestate.agent.oci;

import io.surestate.agent.host.DurableFiles;
import io.surestate.api.limits.AgentLimits;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unpacked images of a node, each in a directory of its own that appears atomically. Beyond the size limit, and when the disk is nearly full, the least
 * recently used are evicted, unless a task uses them. Thread-safe.
 */
public final class ImageCache {
    private static final Logger LOG = LoggerFactory.getLogger(ImageCache.class);
    private static final Program.Bounds DISK_BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(30));

    /** Its age is that of the image's last use. */
    private static final String LAST_USE = "used";

    private static final int RESERVE_DIVISOR = 20;
    private static final long RESERVE_BYTES_MIN = 32L << 20;
    private static final long RESERVE_BYTES_MAX = 10L << 30;
    private static final String SIZE = "size";
    private static final String INCOMPLETE = ".new";

    private final Path directory;
    private final long bytesMax;
    private final Supplier<Set<String>> used;
    private final String instance = UUID.randomUUID().toString();
    private final Map<String, Integer> pins = new HashMap<>();

    /** Where an image came from; the same digest is cached separately for each. */
    public enum Origin {
        LAYOUT("sha256-"),
        REGISTRY("pulled-");

        private final String prefix;

        Origin(String prefix) {
            this.prefix = prefix;
        }
    }

    /** Fills an empty directory with an image. */
    public interface Content {
        void writeTo(Path directory) throws IOException;
    }

    /**
     * @param directory of this cache alone
     * @param used gives the digests of the images that tasks run from
     */
    public ImageCache(Path directory, long bytesMax, Supplier<Set<String>> used) {
        this.directory = directory;
        this.bytesMax = bytesMax;
        this.used = used;
    }

    public Path directory() {
        return directory;
    }

    /** Keeps an image from eviction until it is released as often. */
    public void pin(String digest) {
        synchronized (pins) {
            pins.merge(digest, 1, Integer::sum);
        }
    }

    public void release(String digest) {
        synchronized (pins) {
            pins.computeIfPresent(digest, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    /** The image's directory, if it is cached; that counts as a use. Pin it first. */
    public synchronized Optional<Path> find(Origin origin, String digest) throws IOException {
        Path home = home(origin, digest);
        if (!Files.isDirectory(home)) {
            return Optional.empty();
        }
        var unused = home.resolve(LAST_USE).toFile().setLastModified(System.currentTimeMillis());
        return Optional.of(home);
    }

    /** Adds an image that is not cached. If that fails, nothing of it remains. */
    public Path add(Origin origin, String digest, Content content) throws IOException {
        Files.createDirectories(directory);
        // Images may be private, and may hold set-user-ID programs.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Path fresh = incomplete();
        Path home = home(origin, digest);
        try {
            content.writeTo(Files.createDirectory(fresh));
            Files.createFile(fresh.resolve(LAST_USE));
            var unused = size(fresh);
            // After a power cut, a directory with the final name must not have empty files.
            new Program("sync", DISK_BOUNDS).execute(List.of("--file-system", fresh.toString()));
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
        evict(0);
        return home;
    }

    /** The directories of the cached images of one origin, the least recently used first. */
    public List<Path> list(Origin origin) throws IOException {
        return entries(origin.prefix + "*");
    }

    /** Evicts images until that many more bytes fit within the limit and on the disk, or none can be evicted. */
    public void evict(long neededBytes) throws IOException {
        List<Path> homes = entries("{sha256,pulled}-*");
        Map<Path, Long> sizes = new HashMap<>();
        for (Path home : homes) {
            sizes.put(home, size(home));
        }
        long total = sizes.values().stream().mapToLong(Long::longValue).sum();
        int count = homes.size();
        for (Path home : homes) {
            boolean full = total + neededBytes > bytesMax
                    || neededBytes + reserveBytes() > directory.toFile().getUsableSpace()
                    || count > AgentLimits.IMAGES_PER_MESSAGE_MAX;
            if (full && remove(home)) {
                total -= sizes.getOrDefault(home, 0L);
                count--;
            }
        }
    }

    /** The space that tasks should find free on the disk. */
    private long reserveBytes() {
        return Math.max(
                RESERVE_BYTES_MIN,
                Math.min(RESERVE_BYTES_MAX, directory.toFile().getTotalSpace() / RESERVE_DIVISOR));
    }

    /** Removes what an earlier agent left incomplete. */
    public void sweep() throws IOException {
        for (Path left : entries("*" + INCOMPLETE)) {
            if (!String.valueOf(left.getFileName()).startsWith(instance)) {
                DurableFiles.removeTree(left);
            }
        }
    }

    private boolean remove(Path home) throws IOException {
        String name = String.valueOf(home.getFileName());
        String digest = "sha256:" + name.substring(name.indexOf('-') + 1);
        Path evicted = incomplete();
        synchronized (this) {
            // Pins first: a pin is released only after the task's directory names the image.
            if (isPinned(digest) || used.get().contains(digest) || !Files.isDirectory(home)) {
                return false;
            }
            Files.move(home, evicted, StandardCopyOption.ATOMIC_MOVE);
        }
        LOG.info("Image evicted: digest={}", digest);
        DurableFiles.removeTree(evicted);
        return true;
    }

    private boolean isPinned(String digest) {
        synchronized (pins) {
            return pins.containsKey(digest);
        }
    }

    /** Measured once; 0 for an image that another thread has just evicted. */
    private static long size(Path home) throws IOException {
        Path noted = home.resolve(SIZE);
        try {
            String text = Files.exists(noted) ? Files.readString(noted, StandardCharsets.US_ASCII) : "";
            if (!text.matches("[0-9]{1,18}")) {
                text = new Program("du", DISK_BOUNDS).run(List.of("-sxB1", "--", home.toString()))
                                instanceof Program.Output usage
                        ? usage.text().split("\t", 2)[0]
                        : "";
                Files.writeString(noted, text, StandardCharsets.US_ASCII);
            }
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NoSuchFileException evicted) {
            return 0;
        }
    }

    private List<Path> entries(String glob) throws IOException {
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

    private Path home(Origin origin, String digest) {
        return directory.resolve(origin.prefix + digest.substring(digest.indexOf(':') + 1));
    }

    private Path incomplete() {
        return directory.resolve(instance + "." + UUID.randomUUID() + INCOMPLETE);
    }
}
