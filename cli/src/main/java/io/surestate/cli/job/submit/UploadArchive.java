package io.surestate.cli.job.submit;

import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.manifest.Quantity;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Packs a directory for an upload. Unchanged files give the same bytes, so the servers keep them once. */
final class UploadArchive {
    static final long BYTES_MAX = (long) StagingLimits.PARTS_MAX * StagingLimits.PART_BYTES - 1;

    private static final Set<String> SKIPPED = Set.of(".git", ".hg", ".svn");
    private static final int EXECUTABLE = 0755;
    private static final int PLAIN = 0644;

    private record Entry(Path file, String name, BasicFileAttributes attributes) {}

    private UploadArchive() {}

    /** Writes a compressed tar archive of at most {@code bytesMax} bytes. Links are stored, not followed. */
    static void write(Path directory, Path archive, long bytesMax, Consumer<String> warnings) throws IOException {
        List<Entry> entries = new ArrayList<>();
        collect(directory, "", entries);
        long bytes =
                entries.stream().mapToLong(entry -> entry.attributes().size()).sum();
        if (bytes > StagingLimits.UNPACKED_BYTES_MAX) {
            throw tooLarge(Quantity.formatBytes(StagingLimits.UNPACKED_BYTES_MAX) + " of files");
        }
        try (OutputStream file = Files.newOutputStream(archive);
                TarArchiveOutputStream tar =
                        new TarArchiveOutputStream(new GZIPOutputStream(new BufferedOutputStream(file)), "UTF-8")) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.setAddPaxHeadersForNonAsciiNames(true);
            for (Entry entry : entries) {
                add(tar, entry, warnings);
                requireSize(archive, bytesMax);
            }
        }
        requireSize(archive, bytesMax);
    }

    private static void collect(Path directory, String prefix, List<Entry> entries) throws IOException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(directory)) {
            files = listed.filter(file -> !SKIPPED.contains(String.valueOf(file.getFileName())))
                    .sorted()
                    .toList();
        }
        for (Path file : files) {
            if (entries.size() == StagingLimits.ENTRIES_MAX) {
                throw tooLarge(StagingLimits.ENTRIES_MAX + " files");
            }
            Entry entry = new Entry(
                    file,
                    prefix + file.getFileName(),
                    Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
            entries.add(entry);
            if (entry.attributes().isDirectory()) {
                collect(file, entry.name() + "/", entries);
            }
        }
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
        header.setMode(Files.isExecutable(entry.file()) ? EXECUTABLE : PLAIN);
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

    private static void requireSize(Path archive, long bytesMax) throws IOException {
        if (Files.size(archive) > bytesMax) {
            throw tooLarge(Quantity.formatBytes(bytesMax + 1) + " after compression");
        }
    }

    private static IOException tooLarge(String limit) {
        return new IOException("too large (expected: at most " + limit + "; keep data sets on shared storage)");
    }
}
