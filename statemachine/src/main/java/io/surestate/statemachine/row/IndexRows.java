package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.state.value.JobTerm;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Encodes the keys and values of the indexes of history. */
public final class IndexRows {
    /** This row says which revision the indexes have reached, and in which version of their format. */
    public static final ByteString REACHED = new KeyWriter(0).done();

    private static final int VERSION = 3;
    private static final int JOB = 1;
    private static final int TERM = 2;
    private static final int BLOCK = 3;
    private static final int ENDED = 4;
    private static final int RELEASED = 5;
    private static final int RELEASED_WITHOUT_JOB = 6;
    private static final int PERIOD_BYTES = 2 * Long.BYTES;

    private IndexRows() {}

    /** A row is about this time between two timestamps. */
    public record Period(long fromMillis, long toMillis) {
        /** Reads the period at the start of a value. */
        public static Period of(ByteString value) {
            ByteBuffer bytes = value.asReadOnlyByteBuffer();
            return new Period(bytes.getLong(), bytes.getLong());
        }

        public ByteString bytes() {
            return ByteString.copyFrom(ByteBuffer.allocate(PERIOD_BYTES)
                    .putLong(fromMillis)
                    .putLong(toMillis)
                    .flip());
        }

        /** Returns whether this one begins no later than the other ends, and ends no earlier than the other begins. */
        public boolean overlaps(Period other) {
            return fromMillis <= other.toMillis && toMillis >= other.fromMillis;
        }

        /** Returns the shortest period that covers both. */
        public Period including(Period other) {
            return new Period(Math.min(fromMillis, other.fromMillis), Math.max(toMillis, other.toMillis));
        }
    }

    /** Returns the value of {@link #REACHED}. */
    public static ByteString reached(long revision) {
        return new KeyWriter(VERSION).number(revision).done();
    }

    /** Returns the value of {@link #REACHED} in the format of 0.6.0, which lacks only {@link #releasedWithoutJob}. */
    public static ByteString reachedInVersion2(long revision) {
        return new KeyWriter(2).number(revision).done();
    }

    /** Returns the prefix of the list of all finished jobs. */
    public static ByteString allJobs() {
        return new KeyWriter(JOB).done();
    }

    /** Returns the prefix of the list of the finished jobs that have a term. */
    public static ByteString list(JobTerm term) {
        return new KeyWriter(TERM)
                .number(term.field().code())
                .text(term.value())
                .done();
    }

    /** Returns the prefix of the list of finished jobs by their {@link #position}. */
    public static ByteString endedJobs() {
        return new KeyWriter(ENDED).done();
    }

    /** Returns the prefix of the list of the released allocations of tasks by their {@link #position}. Its values are empty. */
    public static ByteString releasedAllocations() {
        return new KeyWriter(RELEASED).done();
    }

    /** Returns the prefix of the same list for the allocations that belong to no job. */
    public static ByteString releasedWithoutJob() {
        return new KeyWriter(RELEASED_WITHOUT_JOB).done();
    }

    /** Returns a text that sorts jobs or allocations by the revision at which they ended. */
    public static String position(long revision, String id) {
        return HexFormat.of().toHexDigits(revision) + "/" + id;
    }

    public static long revisionAt(String position) {
        return HexFormat.fromHexDigitsToLong(position, 0, position.indexOf('/'));
    }

    public static String idAt(String position) {
        return position.substring(position.indexOf('/') + 1);
    }

    /** Returns the key of a job in a list. Its value starts with the job's {@link Period}. */
    public static ByteString entry(ByteString list, String uid) {
        return list.concat(ByteString.copyFromUtf8(uid));
    }

    /** Returns a job's value in {@link #allJobs}, which names its other lists so that it can be removed from them. */
    public static ByteString withLists(Period period, List<ByteString> lists) {
        ByteBuffer value = ByteBuffer.allocate(PERIOD_BYTES
                + lists.stream().mapToInt(list -> Short.BYTES + list.size()).sum());
        period.bytes().copyTo(value);
        lists.forEach(list -> list.copyTo(value.putShort((short) list.size())));
        return ByteString.copyFrom(value.flip());
    }

    /** Reads the lists of {@link #withLists}. */
    public static List<ByteString> lists(ByteString value) {
        ByteBuffer rest = value.substring(PERIOD_BYTES).asReadOnlyByteBuffer();
        List<ByteString> lists = new ArrayList<>();
        while (rest.hasRemaining()) {
            lists.add(ByteString.copyFrom(rest, rest.getShort()));
        }
        return lists;
    }

    /** Returns the prefix of the block ranges of a table of history. */
    public static ByteString blocks(ByteString table) {
        return new KeyWriter(BLOCK).done().concat(table);
    }

    /** Returns the key of a block range. Its value is a {@link Period}. */
    public static ByteString block(ByteString table, long block) {
        return blocks(table)
                .concat(ByteString.copyFrom(
                        ByteBuffer.allocate(Long.BYTES).putLong(block).flip()));
    }

    /** Returns the number in the key of a block range. */
    public static long blockOf(ByteString key) {
        return key.substring(key.size() - Long.BYTES).asReadOnlyByteBuffer().getLong();
    }
}
