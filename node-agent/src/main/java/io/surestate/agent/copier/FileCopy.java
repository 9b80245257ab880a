package io.surestate.agent.copier;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Copies the content of files, and keeps their holes. Thread-safe. */
final class FileCopy {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final long PART_BYTES = 16 << 20;
    private static final int CREATE_NEW = 01 | 0100 | 0200;
    private static final long UTIME_OMIT = (1L << 30) - 2;
    private static final MemorySegment ZEROS = MemorySegment.ofArray(new byte[Status.BLOCK]);

    /** The clock of a file server may be behind by so much. */
    private static final Duration SKEW_MAX = Duration.ofMinutes(10);

    private final SourceFiles files;
    private final Progress progress;
    private final Instant recent;
    private volatile Instant settled = Instant.MIN;

    FileCopy(SourceFiles files, Progress progress, Instant now) {
        this.files = files;
        this.progress = progress;
        this.recent = now.minus(SKEW_MAX);
    }

    /** Times of change advance in ticks, which on some file systems are whole seconds. A write shows only in a later tick than the last one. */
    void awaitTickAfter(Instant changed) throws IOException {
        if (changed.isAfter(settled) && changed.isAfter(recent)) {
            try {
                Thread.sleep(changed.truncatedTo(ChronoUnit.SECONDS).equals(changed) ? 1_100 : 20);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("stopped");
            }
            settled = changed;
        }
    }

    /** Copies a file without holes that needs no more than the granted space, and returns it with the status that it had. It leaves any other. */
    Optional<Entry> copyIfGranted(Entry entry, int into) throws IOException {
        try (SourceFiles.Open from = files.open(entry)) {
            Status status = from.status();
            return status.isDense() && progress.claimGranted(Status.inBlocks(status.size()), 0)
                    ? Optional.of(copy(entry, from, into, true))
                    : Optional.empty();
        }
    }

    /** Copies a file into a directory, and returns it with the status that it had. */
    Entry copy(Entry entry, int into) throws IOException {
        try (SourceFiles.Open from = files.open(entry)) {
            return copy(entry, from, into, false);
        }
    }

    private Entry copy(Entry listed, SourceFiles.Open from, int into, boolean claimed) throws IOException {
        Entry entry = listed.with(from.status());
        awaitTickAfter(from.status().changed());
        int to = (int) Syscall.OPENAT.call(
                into, entry.name(), CREATE_NEW, (from.status().mode() & 0111) == 0 ? 0444 : 0555);
        files.extents(from, (start, end, hidesHoles) -> {
            progress.claim(claimed || hidesHoles ? 0 : Status.inBlocks(end - start), 0);
            pass(from.descriptor(), to, hidesHoles ? start : send(from.descriptor(), to, start, end), end, hidesHoles);
        });
        if (!from.status().isDense()) {
            Syscall.FTRUNCATE.run(to, from.status().size());
        }
        Syscall.CLOSE.run(to);
        setTime(entry, into);
        return entry;
    }

    /** Copies a part within the kernel. Returns how far it has come, which is less if the file system cannot do that. */
    private long send(int from, int to, long start, long end) throws IOException {
        if (start > 0) {
            Syscall.LSEEK.run(to, start, 0);
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment position = arena.allocateFrom(ValueLayout.JAVA_LONG, start);
            long offset = start;
            while (offset < end) {
                long count = Syscall.SENDFILE.attempt(to, from, position, Math.min(PART_BYTES, end - offset));
                if (count == 0 || count == -Syscall.EINVAL) {
                    break;
                }
                offset += Syscall.checked(count);
                progress.advance(count);
            }
            return offset;
        }
    }

    /** Copies a part through a buffer. If the source hides its holes, each block of zeros becomes one. */
    private void pass(int from, int to, long start, long end, boolean hidesHoles) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(BUFFER_BYTES, end - start));
            for (long offset = start, count; offset < end; offset += count) {
                count = Syscall.PREAD.call(from, buffer, Math.min(BUFFER_BYTES, end - offset), offset);
                SourceFiles.requireUnchanged(count > 0);
                long written = 0;
                for (long at = 0, data; at < count; at += data + Status.BLOCK) {
                    data = hidesHoles ? bytesBeforeZeros(buffer.asSlice(at, count - at)) : count;
                    progress.claim(hidesHoles ? Status.inBlocks(data) : 0, 0);
                    write(to, buffer.asSlice(at, data), offset + at);
                    written += data;
                }
                progress.advance(written);
            }
        }
    }

    private static long bytesBeforeZeros(MemorySegment data) {
        for (long at = 0; at + Status.BLOCK <= data.byteSize(); at += Status.BLOCK) {
            if (MemorySegment.mismatch(data, at, at + Status.BLOCK, ZEROS, 0, Status.BLOCK) < 0) {
                return at;
            }
        }
        return data.byteSize();
    }

    private static void write(int to, MemorySegment data, long offset) throws IOException {
        for (long written = 0; written < data.byteSize(); ) {
            written += Syscall.PWRITE.call(to, data.asSlice(written), data.byteSize() - written, offset + written);
        }
    }

    /** Gives an entry of the copy the time of modification that it has in the source. */
    static void setTime(Entry entry, int into) throws IOException {
        Instant modified = entry.status().modified();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment times = arena.allocateFrom(
                    ValueLayout.JAVA_LONG, 0, UTIME_OMIT, modified.getEpochSecond(), modified.getNano());
            Syscall.UTIMENSAT.run(into, entry.name(), times, Syscall.AT_SYMLINK_NOFOLLOW);
        }
    }
}
