package io.surestate.agent.oci;

import io.surestate.agent.host.DurableFiles;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;

/**
 * Applies an image's layers to a directory, in order. Not thread-safe.
 *
 * <p>What a layer says stays within the directory, whatever its names and links are. Device nodes are left out:
 * a task gets its own {@code /dev}. Source: OCI Image Format Specification 1.1, image layer filesystem changeset.
 */
public final class LayerUnpacker {
    private static final String WHITEOUT = ".wh.";
    private static final String OPAQUE = ".wh..wh..opq";
    private static final long ENTRIES_MAX = 5_000_000;
    private static final int SKIPPED_MAX = 16_384;

    /** Each takes a process, since Java cannot make one. */
    private static final int PIPES_MAX = 1_000;

    private static final Program.Bounds MKFIFO_BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(1));

    private final Path root;
    private final boolean owners;
    private final long bytesMax;
    private final long entriesMax;
    /** Device nodes that were left out, for hard links to them. */
    private final Set<Path> skipped = new HashSet<>();

    private long entries;
    private long bytes;
    private int pipes;

    /**
     * Begins with an empty directory.
     *
     * @param owners files are given to whom the layers say; takes root
     * @param bytesMax of all files of all layers
     */
    public LayerUnpacker(Path root, boolean owners, long bytesMax) {
        this(root, owners, bytesMax, ENTRIES_MAX);
    }

    /** As above, for at most so many files and directories. */
    public LayerUnpacker(Path root, boolean owners, long bytesMax, long entriesMax) {
        this.entriesMax = entriesMax;
        this.root = root.toAbsolutePath().normalize();
        this.owners = owners;
        this.bytesMax = bytesMax;
    }

    /**
     * Applies the next layer.
     *
     * @throws ImageException if it is malformed or over a limit
     */
    public void lay(InputStream layer) throws IOException {
        LayerChanges made = new LayerChanges(root);
        LayerEntries tar = new LayerEntries(layer);
        for (Optional<TarArchiveEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
            TarArchiveEntry entry = next.get();
            count(entry);
            List<String> parts = RootedPathResolver.parts(entry.getName());
            if (parts.contains("..")) {
                throw new ImageException("layer: entry " + entry.getName() + " (expected: a name without ..)");
            }
            if (!parts.isEmpty()) {
                apply(tar.content(), entry, String.join("/", parts), made);
            } else if (entry.isDirectory()) {
                FileAttributes.apply(entry, root, owners);
            }
        }
    }

    /** Of all layers so far. */
    public long bytes() {
        return bytes;
    }

    /** Of all layers so far. */
    public long entries() {
        return entries;
    }

    private void count(TarArchiveEntry entry) throws ImageException {
        // A sparse file is written out in full.
        bytes += Math.min(Long.MAX_VALUE - bytes, Math.max(0, Math.max(entry.getSize(), entry.getRealSize())));
        if (++entries > entriesMax || bytes > bytesMax) {
            throw new ImageException("layers: " + entries + " files, " + bytes + " bytes (expected: at most "
                    + entriesMax + " files, " + bytesMax + " bytes)");
        }
    }

    private void apply(InputStream content, TarArchiveEntry entry, String name, LayerChanges made) throws IOException {
        Path target = RootedPathResolver.of(root, name);
        Path parent = target.resolve("..").normalize();
        String last = target.getFileName().toString();
        boolean whiteout = last.startsWith(WHITEOUT) && !last.equals(OPAQUE);
        Path hidden = whiteout ? hidden(parent, last.substring(WHITEOUT.length())) : target;
        if (whiteout && !RootedPathResolver.isDirectory(parent)) {
            return;
        }
        made.directories(parent);
        // Only its own entry changes the time of a directory.
        FileTime parentTime = Files.getLastModifiedTime(parent);
        if (whiteout) {
            hideLower(hidden, made);
        } else if (last.equals(OPAQUE)) {
            hideLowerIn(parent, made);
        } else {
            boolean before = RootedPathResolver.isDirectory(target);
            if (make(content, entry, target)) {
                made.add(target, entry.isDirectory() && !before);
                if (!entry.isLink()) {
                    FileAttributes.apply(entry, target, owners);
                }
            }
        }
        Files.setLastModifiedTime(parent, parentTime);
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
        if (entry.isCharacterDevice() || entry.isBlockDevice()) {
            skip(target);
            return false;
        }
        if (entry.isLink()) {
            return link(entry, target);
        }
        remove(target);
        if (entry.isSymbolicLink()) {
            Files.createSymbolicLink(target, Path.of(entry.getLinkName()));
        } else if (entry.isFIFO()) {
            if (++pipes > PIPES_MAX) {
                throw new ImageException("layers: " + pipes + " named pipes (expected: at most " + PIPES_MAX + ")");
            }
            new Program("mkfifo", MKFIFO_BOUNDS).execute(List.of(target.toString()));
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

    /** A whiteout hides what lower layers have, wherever it stands among the entries of its own layer. */
    private static void hideLower(Path path, LayerChanges made) throws IOException {
        if (!made.has(path)) {
            remove(path);
        } else if (RootedPathResolver.isDirectory(path)) {
            FileTime time = Files.getLastModifiedTime(path);
            hideLowerIn(path, made);
            Files.setLastModifiedTime(path, time);
        }
    }

    private static void hideLowerIn(Path directory, LayerChanges made) throws IOException {
        if (made.isNew(directory)) {
            return;
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                hideLower(child, made);
            }
        }
    }

    private static void remove(Path path) throws IOException {
        if (RootedPathResolver.exists(path)) {
            DurableFiles.removeTree(path);
        }
    }
}
