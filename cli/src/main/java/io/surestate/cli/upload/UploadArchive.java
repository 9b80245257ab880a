package io.surestate.cli.upload;

import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.cli.upload.UploadFiles.Entry;
import io.surestate.manifest.Quantity;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Packs a directory for an upload. Unchanged files give the same bytes, so the servers keep them once. */
final class UploadArchive {
    static final long BYTES_MAX = (long) StagingLimits.PARTS_MAX * StagingLimits.PART_BYTES - 1;

    /** The agent must be able to fill and move a directory. */
    private static final int OWNER_ALL = 0700;

    private UploadArchive() {}

    /** Writes a compressed tar archive of at most {@code bytesMax} bytes. Links are stored, not followed. */
    static void write(List<Entry> entries, Path archive, long bytesMax, Consumer<String> warnings) throws IOException {
        long bytes =
                entries.stream().mapToLong(entry -> entry.attributes().size()).sum();
        if (bytes > StagingLimits.UNPACKED_BYTES_MAX) {
            throw UploadFiles.tooLarge(Quantity.formatBytes(StagingLimits.UNPACKED_BYTES_MAX) + " of files", entries);
        }
        try (OutputStream file = Files.newOutputStream(archive);
                TarArchiveOutputStream tar =
                        new TarArchiveOutputStream(new GZIPOutputStream(new BufferedOutputStream(file)), "UTF-8")) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.setAddPaxHeadersForNonAsciiNames(true);
            for (Entry entry : entries) {
                add(tar, entry, warnings);
                requireSize(archive, bytesMax, entries);
            }
        }
        requireSize(archive, bytesMax, entries);
    }

    private static void add(TarArchiveOutputStream tar, Entry entry, Consumer<String> warnings) throws IOException {
        BasicFileAttributes attributes = entry.attributes();
        if (attributes.isOther()) {
            warnings.accept(Names.message("skipped", entry.name(), "a file, directory or link"));
            return;
        }
        TarArchiveEntry header = attributes.isSymbolicLink()
                ? new TarArchiveEntry(entry.name(), TarConstants.LF_SYMLINK)
                : new TarArchiveEntry(entry.name() + (attributes.isDirectory() ? "/" : ""));
        header.setMode(mode(entry.attributes()));
        header.setModTime(attributes.lastModifiedTime().toMillis() / 1_000 * 1_000);
        header.setSize(attributes.isRegularFile() ? attributes.size() : 0);
        if (attributes.isSymbolicLink()) {
            header.setLinkName(Files.readSymbolicLink(entry.file()).toString());
        }
        tar.putArchiveEntry(header);
        if (attributes.isRegularFile()) {
            Files.copy(entry.file(), tar);
        }
        tar.closeArchiveEntry();
    }

    private static void requireSize(Path archive, long bytesMax, List<Entry> entries) throws IOException {
        if (Files.size(archive) > bytesMax) {
            throw UploadFiles.tooLarge(Quantity.formatBytes(bytesMax + 1) + " after compression", entries);
        }
    }

    private static int mode(PosixFileAttributes attributes) {
        String bits = PosixFilePermissions.toString(attributes.permissions())
                .replaceAll("[rwx]", "1")
                .replace('-', '0');
        return Integer.parseInt(bits, 2) | (attributes.isDirectory() ? OWNER_ALL : 0);
    }
}
