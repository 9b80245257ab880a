package io.surestate.cli.job.follow;

import io.surestate.api.Names;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Unpacks an untrusted tar archive. Creates only directories and regular files, and never writes through a link. Not thread-safe. */
final class ArchiveExtractor {
    private static final int OWNER_EXECUTE = 0100;
    private static final int OTHERS_READ = 0044;

    private final Path root;
    private final boolean overwrite;
    private final Consumer<String> warnings;
    private int files;

    ArchiveExtractor(Path root, boolean overwrite, Consumer<String> warnings) {
        this.root = root;
        this.overwrite = overwrite;
        this.warnings = warnings;
    }

    /** The number written so far. */
    int files() {
        return files;
    }

    /** Unpacks into {@code prefix}, which is relative to the root. */
    void extract(InputStream archive, String prefix) throws IOException {
        TarArchiveInputStream tar = new TarArchiveInputStream(archive, StandardCharsets.UTF_8.name());
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            Path path = relative(prefix).resolve(relative(entry.getName()));
            if (entry.isDirectory()) {
                // The archive's top is only made for what it holds.
                if (!entry.getName().equals("./")) {
                    directory(path);
                }
            } else if (entry.getLinkFlag() == TarConstants.LF_NORMAL) {
                write(tar, entry, path);
            } else {
                warnings.accept(Names.message("skipped", path.toString(), "a file or directory, not a link or device"));
            }
        }
        // An error may follow the archive's end.
        archive.transferTo(OutputStream.nullOutputStream());
    }

    private static Path relative(String name) throws IOException {
        if (name.startsWith("/")
                || name.indexOf(0) >= 0
                || List.of(name.split("/")).contains("..")) {
            throw new IOException(Names.message("archive entry", name, "a relative path without .."));
        }
        return Path.of(name).normalize();
    }

    private Path directory(Path relative) throws IOException {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new IOException(Names.message("destination", root.toString(), "a directory, not a file"));
        }
        Path at = (Files.isDirectory(root) ? root : Files.createDirectories(root)).toRealPath();
        for (Path name : relative) {
            at = at.resolve(name);
            if (!Files.exists(at, LinkOption.NOFOLLOW_LINKS)) {
                Files.createDirectory(at);
            } else if (!Files.isDirectory(at, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(
                        Names.message("destination", relative.toString(), "a directory, not a link or file"));
            }
        }
        return at;
    }

    /** A file gets its name only when it is complete. */
    private void write(InputStream content, TarArchiveEntry entry, Path relative) throws IOException {
        Path parent = directory(relative.resolveSibling(""));
        Path target = parent.resolve(relative.getFileName());
        if (!overwrite && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(
                    Names.message("destination", relative.toString(), "no such file yet, or --overwrite"));
        }
        String owner = (entry.getMode() & OWNER_EXECUTE) == 0 ? "rw-" : "rwx";
        String others = (entry.getMode() & OTHERS_READ) == OTHERS_READ ? owner.replace('w', '-') : "---";
        Path partial = Files.createTempFile(
                parent,
                ".fetch",
                ".part",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(owner + others + others)));
        try {
            try (OutputStream out =
                    Files.newOutputStream(partial, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                content.transferTo(out);
            }
            Files.setLastModifiedTime(partial, entry.getLastModifiedTime());
            Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
            files++;
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
