package io.surestate.agent.oci;

import io.surestate.agent.host.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Applies an image's layers to a directory, in order. Not thread-safe.
 *
 * <p>What a layer says stays within the directory, whatever its names and links are. Device nodes and pipes are left out:
 * a task gets its own {@code /dev}. Source: OCI Image Format Specification 1.1, image layer filesystem changeset.
 */
final class LayerUnpacker {
    private static final String WHITEOUT = ".wh.";
    private static final String OPAQUE = ".wh..wh..opq";
    private static final long ENTRIES_MAX = 5_000_000;
    private static final int SKIPPED_MAX = 16_384;

    private final Path root;
    private final boolean owners;
    private final long bytesMax;
    /** Device nodes and pipes that were left out, for hard links to them. */
    private final Set<Path> skipped = new HashSet<>();

    private long entries;
    private long bytes;

    /**
     * Begins with an empty directory.
     *
     * @param owners files are given to whom the layers say; takes root
     * @param bytesMax of all files of all layers
     */
    LayerUnpacker(Path root, boolean owners, long bytesMax) {
        this.root = root.toAbsolutePath().normalize();
        this.owners = owners;
        this.bytesMax = bytesMax;
    }

    /**
     * Applies the next layer.
     *
     * @throws ImageException if it is malformed or over a limit
     */
    void lay(InputStream layer) throws IOException {
        LayerChanges made = new LayerChanges(root);
        TarArchiveInputStream tar = new TarArchiveInputStream(layer);
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            count(entry);
            List<String> parts = RootedPathResolver.parts(entry.getName());
            if (parts.contains("..")) {
                throw new ImageException("layer: entry " + entry.getName() + " (expected: a name without ..)");
            }
            if (!parts.isEmpty()) {
                apply(tar, entry, String.join("/", parts), made);
            }
        }
    }

    private void count(TarArchiveEntry entry) throws ImageException {
        bytes += Math.max(0, entry.getSize());
        if (++entries > ENTRIES_MAX || bytes > bytesMax) {
            throw new ImageException("layers: " + entries + " files, " + bytes + " bytes (expected: at most "
                    + ENTRIES_MAX + " files, " + bytesMax + " bytes)");
        }
    }

    private void apply(InputStream content, TarArchiveEntry entry, String name, LayerChanges made) throws IOException {
        Path target = RootedPathResolver.of(root, name);
        Path parent = target.resolve("..").normalize();
        made.directories(parent);
        String last = target.getFileName().toString();
        if (last.equals(OPAQUE)) {
            clear(parent, made);
        } else if (last.startsWith(WHITEOUT)) {
            remove(hidden(parent, last.substring(WHITEOUT.length())));
        } else {
            boolean before = RootedPathResolver.isDirectory(target);
            if (make(content, entry, target)) {
                made.add(target, entry.isDirectory() && !before);
                own(entry, target);
            }
        }
    }

    private static Path hidden(Path parent, String name) throws ImageException {
        if (RootedPathResolver.parts(name).isEmpty() || name.equals("..")) {
            throw new ImageException("layer: entry " + WHITEOUT + name + " (expected: a name to hide)");
        }
        return parent.resolve(name);
    }

    /** Whether there is something now. */
    private boolean make(InputStream content, TarArchiveEntry entry, Path target) throws IOException {
        if (entry.isDirectory()) {
            if (!RootedPathResolver.isDirectory(target)) {
                remove(target);
                Files.createDirectory(target);
            }
            return true;
        }
        if (entry.isCharacterDevice() || entry.isBlockDevice() || entry.isFIFO()) {
            skip(target);
            return false;
        }
        if (entry.isLink()) {
            return link(entry, target);
        }
        remove(target);
        if (entry.isSymbolicLink()) {
            Files.createSymbolicLink(target, Path.of(entry.getLinkName()));
        } else {
            try (var out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
                content.transferTo(out);
            }
        }
        return true;
    }

    /** Any file type but a directory can have hard links (image-spec, layer.md, "Hardlinks"). Returns whether one was made. */
    private boolean link(TarArchiveEntry entry, Path target) throws IOException {
        Path to = RootedPathResolver.of(root, entry.getLinkName());
        if (!RootedPathResolver.exists(to) && skipped.contains(to)) {
            skip(target);
            return false;
        }
        if (!RootedPathResolver.exists(to) || RootedPathResolver.isDirectory(to)) {
            throw new ImageException(
                    "layer: " + entry.getName() + " is a link to " + entry.getLinkName() + " (expected: to a file)");
        }
        if (!to.equals(target)) {
            remove(target);
            Files.createLink(target, to);
        }
        return true;
    }

    /** A skipped entry still replaces what lower layers have at its path. */
    private void skip(Path target) throws IOException {
        remove(target);
        if (skipped.size() < SKIPPED_MAX) {
            skipped.add(target);
        }
    }

    private void own(TarArchiveEntry entry, Path target) throws IOException {
        if (entry.isLink()) {
            return;
        }
        if (owners) {
            Files.setAttribute(target, "unix:uid", (int) entry.getLongUserId(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(target, "unix:gid", (int) entry.getLongGroupId(), LinkOption.NOFOLLOW_LINKS);
        }
        if (!entry.isSymbolicLink()) {
            Files.setAttribute(target, "unix:mode", entry.getMode() & 07777);
            Files.setLastModifiedTime(target, entry.getLastModifiedTime());
        }
    }

    /** What lower layers have in a directory is not seen any more. */
    private static void clear(Path directory, LayerChanges made) throws IOException {
        if (made.isNew(directory)) {
            return;
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                if (!made.has(child)) {
                    remove(child);
                }
            }
        }
    }

    private static void remove(Path path) throws IOException {
        if (RootedPathResolver.exists(path)) {
            DurableFiles.removeTree(path);
        }
    }
}
