package io.surestate.server.replication.raft;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * One file of the log, read as Ratis writes it: a header, then for each entry its length as a varint, that many bytes,
 * and the CRC-32C of both; zeros up to the end, because the file is preallocated. Not thread-safe.
 */
final class SegmentFile {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = 4;
    /** Each entry begins with its term, the first field of the message. */
    private static final byte TERM_TAG = 0x08;
    /** What a disk writes whole or not at all. */
    private static final int SECTOR_BYTES = 512;

    private static final int NONE = -1;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(16 << 10).asReadOnlyBuffer();

    private final ByteBuffer file;
    private final CRC32C crc = new CRC32C();
    private int entries;
    /** Behind the last of the entries that follow each other without a gap. */
    private int end = HEADER.length;

    SegmentFile(ByteBuffer file) {
        this.file = file;
        for (int next = behind(end); next != NONE; next = behind(end)) {
            entries++;
            end = next;
        }
    }

    static SegmentFile read(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            return new SegmentFile(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()));
        }
    }

    boolean hasHeader() {
        return headerBytes() == HEADER.length;
    }

    /** Whether it was made just before a crash, so that nothing was in it yet. */
    boolean isUnfinished() {
        return !hasHeader() && isZero(headerBytes(), file.limit());
    }

    private int headerBytes() {
        int same = 0;
        while (same < Math.min(HEADER.length, file.limit()) && file.get(same) == HEADER[same]) {
            same++;
        }
        return same;
    }

    int entries() {
        return entries;
    }

    /** Of all its entries, of which there must be one: Ratis begins a new file with each term. */
    long term() throws IOException {
        int start = body(HEADER.length) + 1;
        return CodedInputStream.newInstance(file.slice(start, end - start)).readInt64();
    }

    int end() {
        return end;
    }

    /** Whether nothing was written behind the entries. */
    boolean endsClean() {
        return isZero(end, file.limit());
    }

    /**
     * Whether the tail is a torn write: unacknowledged, with whole sectors or its end still zero. Corruption of
     * acknowledged data leaves no such holes.
     */
    boolean endsTorn() {
        int next = end + 1;
        while (next < file.limit() && behind(next) == NONE) {
            next++;
        }
        boolean last = next >= file.limit();
        while (last && next > end && file.get(next - 1) == 0) {
            next--;
        }
        return hasHole(end, next) || (last && claimed(end) > next + CHECKSUM_BYTES);
    }

    private boolean hasHole(int from, int to) {
        int begin = from;
        while (begin < to) {
            int sectorEnd = (begin / SECTOR_BYTES + 1) * SECTOR_BYTES;
            if (isZero(begin, Math.min(sectorEnd, to))) {
                return true;
            }
            begin = sectorEnd;
        }
        return false;
    }

    private boolean isZero(int from, int to) {
        for (int at = from; at < to; at += ZEROS.limit()) {
            int length = Math.min(ZEROS.limit(), to - at);
            if (!file.slice(at, length).equals(ZEROS.slice(0, length))) {
                return false;
            }
        }
        return true;
    }

    /** Offset behind a whole entry that begins here; {@link #NONE} if none does. */
    private int behind(int begin) {
        long claimed = claimed(begin);
        if (claimed <= begin || claimed > file.limit() || file.get(body(begin)) != TERM_TAG) {
            return NONE;
        }
        int sum = (int) claimed - CHECKSUM_BYTES;
        crc.reset();
        crc.update(file.slice(begin, sum - begin));
        return file.getInt(sum) == (int) crc.getValue() ? (int) claimed : NONE;
    }

    /** The end offset implied by the length prefix here; {@code begin} if there is none. */
    private long claimed(int begin) {
        int body = body(begin);
        long length = 0;
        for (int at = body - 1; at >= begin; at--) {
            length = length << 7 | (file.get(at) & 0x7f);
        }
        return length == 0 ? begin : body + length + CHECKSUM_BYTES;
    }

    /** Offset behind the varint that begins here, of at most four bytes; {@code begin} if none does. */
    private int body(int begin) {
        for (int at = begin; at < Math.min(begin + Integer.BYTES, file.limit()); at++) {
            if (file.get(at) >= 0) {
                return at + 1;
            }
        }
        return begin;
    }
}
