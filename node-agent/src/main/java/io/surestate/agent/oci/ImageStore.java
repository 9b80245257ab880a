package io.surestate.agent.oci;

import io.surestate.agent.files.FileAccess;
import io.surestate.api.ImageName;
import io.surestate.api.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The images that lie on this node, as root file systems or OCI layouts. A layout is unpacked into the cache. Thread-safe. */
public final class ImageStore {
    private final AllowedDirectories allowed;
    private final ImageCache cache;
    private final ImageUnpacker unpacker;
    private final Map<String, Object> unpacking = new ConcurrentHashMap<>();

    /** @param allowed below which images lie */
    public ImageStore(AllowedDirectories allowed, ImageCache cache, ImageUnpacker unpacker) {
        this.allowed = allowed;
        this.cache = cache;
        this.unpacker = unpacker;
    }

    /**
     * The image's files, unpacked if they are not yet; that may take minutes.
     *
     * @throws ImageException if it may not be used, is not there, or is not what its digests say
     */
    public RootFs resolve(ImageName name) throws IOException {
        return resolve(name, FileAccess.local(), layout -> {}, digest -> {});
    }

    /** Decides whether an image layout, given by its real path, may be read. */
    public interface LayoutCheck {
        void check(Path layout) throws IOException;
    }

    /** Records that a task uses an image, so that it is not evicted. */
    public interface Use {
        void record(String digest) throws IOException;
    }

    /** As {@link #resolve(ImageName)}, in the view of an account, and with a check before a layout is read. */
    public RootFs resolve(ImageName name, FileAccess files, LayoutCheck access, Use use) throws IOException {
        Path directory = realPath(name.path(), files);
        if (!files.isDirectory(directory)) {
            throw new ImageException("image: " + directory + " is not there (expected: a directory on this node)");
        }
        if (!ImageLayout.isThere(directory, files)) {
            if (!name.tag().isEmpty() || !name.digest().isEmpty()) {
                throw new ImageException("image: " + directory
                        + " is a plain directory (expected: an image layout, as a tag or digest is given)");
            }
            return new RootFs(directory, "", Map.of(), ImageProcess.NONE);
        }
        access.check(directory);
        ImageLayout image = ImageLayout.read(new ImageName(directory.toString(), name.tag(), name.digest()), files);
        cache.pin(image.digest());
        try {
            RootFs root = image.at(unpackedOnce(image, directory), image.digest());
            use.record(image.digest());
            return root;
        } finally {
            cache.release(image.digest());
        }
    }

    private Path realPath(String path, FileAccess files) throws IOException {
        Path real = files.isVisible(Path.of(path))
                ? files.realPath(Path.of(path))
                : Path.of(path).normalize();
        if (allowed.hold(real, files)) {
            return real;
        }
        throw new ImageException(Names.message(
                "image",
                path,
                allowed.roots().isEmpty()
                        ? "none, as drivers.images of this node's agent is empty"
                        : "below one of drivers.images of this node's agent: " + allowed));
    }

    /** Tasks that start together wait for one unpacking of their image, and for none from another directory, which may hang. */
    private Path unpackedOnce(ImageLayout image, Path layout) throws IOException {
        String key = layout + "@" + image.digest();
        Object lock = unpacking.computeIfAbsent(key, first -> new Object());
        synchronized (lock) {
            try {
                return unpacked(image);
            } finally {
                unpacking.remove(key, lock);
            }
        }
    }

    private Path unpacked(ImageLayout image) throws IOException {
        Optional<Path> cached = cache.find(ImageCache.Origin.LAYOUT, image.digest());
        Path home = cached.isPresent()
                ? cached.get()
                : cache.add(
                        ImageCache.Origin.LAYOUT,
                        image.digest(),
                        fresh -> unpacker.unpack(image, fresh.resolve("rootfs"), bytes -> {}));
        return home.resolve("rootfs");
    }
}
