package io.surestate.agent.oci;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.cache.Pins;
import io.surestate.api.limits.AgentLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Keeps the unpacked images of a node in a {@link DiskCache}, and knows which of them tasks need. Thread-safe. */
public final class ImageCache {
    private final DiskCache disk;
    private final Supplier<Set<String>> used;
    private final Pins pins = new Pins();

    /** Where an image came from; the same digest is cached separately for each. */
    public enum Origin {
        LAYOUT("sha256-"),
        REGISTRY("pulled-");

        private final String prefix;

        Origin(String prefix) {
            this.prefix = prefix;
        }
    }

    /**
     * @param directory of this cache alone
     * @param used gives the digests of the images that tasks run from
     */
    public ImageCache(Path directory, long bytesMax, Supplier<Set<String>> used) {
        this.used = used;
        // Images may be private, and may hold set-user-ID programs.
        this.disk = new DiskCache(
                directory,
                new DiskCache.Policy(
                        "Image", "{sha256,pulled}-*", bytesMax, AgentLimits.IMAGES_PER_MESSAGE_MAX, "rwx------"),
                this::isNeeded);
    }

    public Path directory() {
        return disk.directory();
    }

    /** Keeps an image from eviction until it is released as often. */
    public void pin(String digest) {
        pins.add(digest);
    }

    public void release(String digest) {
        pins.remove(digest);
    }

    /** The image's directory, if it is cached; that counts as a use. Pin it first. */
    public Optional<Path> find(Origin origin, String digest) {
        return disk.find(name(origin, digest));
    }

    /** Adds an image that is not cached. If that fails, nothing of it remains. */
    public Path add(Origin origin, String digest, DiskCache.Content content) throws IOException {
        Path home = disk.add(name(origin, digest), content);
        disk.sync();
        evict(0);
        return home;
    }

    /** The directories of the cached images of one origin, the least recently used first. */
    public List<Path> list(Origin origin) throws IOException {
        return disk.entries(origin.prefix + "*");
    }

    /** Evicts images until that many more bytes fit within the limit and on the disk, or none can be evicted. */
    public void evict(long neededBytes) throws IOException {
        disk.evict(neededBytes);
    }

    /** Removes what an earlier agent left incomplete. */
    public void sweep() throws IOException {
        disk.sweep();
    }

    private boolean isNeeded(String name) {
        String digest = "sha256:" + name.substring(name.indexOf('-') + 1);
        // Pins come first, because a pin is released only after the task's directory names the image.
        return pins.contains(digest) || used.get().contains(digest);
    }

    private static String name(Origin origin, String digest) {
        return origin.prefix + digest.substring(digest.indexOf(':') + 1);
    }
}
