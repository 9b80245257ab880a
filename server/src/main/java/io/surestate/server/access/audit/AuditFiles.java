package io.surestate.server.access.audit;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.surestate.api.v1.AuditRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A directory of numbered segments of length-delimited audit records, bounded in size. One writer; any readers. */
final class AuditFiles {
    private static final long SEGMENT_BYTES_MAX = 2 << 20;
    private static final int SEGMENTS_MIN = 8;
    private static final Pattern NAME = Pattern.compile("[0-9]{12}");

    private final Path directory;
    private final long bytesMax;
    private final long segmentBytes;

    /** Null after a start or a failed write: nothing is appended behind a record that may be torn. */
    private @Nullable Path current;

    AuditFiles(Path directory, long bytesMax) {
        this.directory = directory;
        this.bytesMax = bytesMax;
        this.segmentBytes = Math.min(SEGMENT_BYTES_MAX, bytesMax / SEGMENTS_MIN);
    }

    void append(List<AuditRecord> records) throws IOException {
        Iterator<AuditRecord> remaining = records.iterator();
        while (remaining.hasNext()) {
            Path segment = current == null ? nextSegment() : current;
            current = null;
            long room = segmentBytes - Files.size(segment);
            ByteArrayOutputStream batch = new ByteArrayOutputStream();
            while (remaining.hasNext() && batch.size() < room) {
                remaining.next().writeDelimitedTo(batch);
            }
            Files.write(segment, batch.toByteArray(), StandardOpenOption.APPEND);
            current = batch.size() < room ? segment : null;
        }
    }

    private Path nextSegment() throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        List<Path> segments = newestFirst();
        long bytes = segmentBytes;
        for (Path segment : segments) {
            bytes += Files.size(segment);
            if (bytes > bytesMax) {
                Files.delete(segment);
            }
        }
        long number = segments.isEmpty()
                ? 1
                : Long.parseLong(segments.get(0).getFileName().toString()) + 1;
        return Files.createFile(directory.resolve(String.format(Locale.ROOT, "%012d", number)));
    }

    /** The last {@code limit} matches, oldest first. Skips segments last written before {@code sinceMillis}. */
    Deque<AuditRecord> newest(Predicate<AuditRecord> filter, long sinceMillis, int limit) throws IOException {
        Deque<AuditRecord> found = new ArrayDeque<>();
        for (Path segment : newestFirst()) {
            List<AuditRecord> matches = found.size() < limit ? read(segment, filter, sinceMillis) : List.of();
            for (int i = matches.size() - 1; i >= 0 && found.size() < limit; i--) {
                found.addFirst(matches.get(i));
            }
        }
        return found;
    }

    private static List<AuditRecord> read(Path segment, Predicate<AuditRecord> filter, long sinceMillis)
            throws IOException {
        List<AuditRecord> matches = new ArrayList<>();
        try {
            // File times come from a coarser clock.
            if (Files.getLastModifiedTime(segment).toInstant().plusSeconds(2).toEpochMilli() >= sinceMillis) {
                CodedInputStream in = CodedInputStream.newInstance(Files.readAllBytes(segment));
                while (!in.isAtEnd()) {
                    AuditRecord record = AuditRecord.parseFrom(in.readByteArray());
                    // A power loss can leave zeros, which parse as empty records.
                    if (record.getTimeMillis() != 0 && filter.test(record)) {
                        matches.add(record);
                    }
                }
            }
        } catch (NoSuchFileException | InvalidProtocolBufferException end) {
            // Deleted meanwhile, or its last record is torn or still being written.
        }
        return matches;
    }

    private List<Path> newestFirst() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> NAME.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.reverseOrder())
                    .toList();
        } catch (NoSuchFileException empty) {
            return List.of();
        }
    }
}
