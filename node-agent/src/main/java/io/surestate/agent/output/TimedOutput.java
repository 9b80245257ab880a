package io.surestate.agent.output;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.OutputChunk;
import io.surestate.api.v1.OutputSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Splits chunks where a new second begins, and gives each its time. Before the first bytes of each second, the launcher records the
 * output's length and the time in the stream {@code NAME-times}. One thread only.
 */
final class TimedOutput implements ChunkReader {
    private static final int MARK_BYTES = 2 * Long.BYTES;

    private final ChunkReader chunks;
    private final OutputParts requested;
    private final Map<String, Times> times = new HashMap<>();
    private Optional<OutputChunk.Builder> rest = Optional.empty();

    /** @param requested is the output of the chunks that name none */
    TimedOutput(ChunkReader chunks, OutputParts requested) {
        this.chunks = chunks;
        this.requested = requested;
    }

    @Override
    public Optional<OutputChunk.Builder> next() throws IOException {
        Optional<OutputChunk.Builder> next = rest.isPresent() ? rest : chunks.next();
        rest = Optional.empty();
        if (next.isEmpty()) {
            return next;
        }
        OutputChunk.Builder chunk = next.get();
        String name = chunk.getSource() == OutputSource.OUTPUT_SOURCE_UNSPECIFIED
                ? requested.name()
                : chunk.getSource() == OutputSource.OUTPUT_SOURCE_STDERR ? "stderr" : "stdout";
        Times known = times.computeIfAbsent(
                name, _ -> new Times(new OutputTail(new OutputParts(requested.directory(), name + "-times"), 0)));
        long end = known.advanceTo(chunk.getOffset());
        ByteString data = chunk.getData();
        if (end < chunk.getOffset() + data.size()) {
            int length = (int) (end - chunk.getOffset());
            rest = Optional.of(chunk.clone().setOffset(end).setData(data.substring(length)));
            chunk.setData(data.substring(0, length));
        }
        return Optional.of(chunk.setTimeMillis(known.millis));
    }

    /** Reads the marks of one output. */
    private static final class Times {
        private final OutputTail stream;
        private ByteBuffer marks = ByteBuffer.allocate(0);
        private long millis;

        Times(OutputTail stream) {
            this.stream = stream;
        }

        /** Takes the time of the byte at this offset, and returns the offset of the next mark. */
        long advanceTo(long offset) throws IOException {
            while (true) {
                if (marks.remaining() < MARK_BYTES) {
                    Optional<OutputParts.Piece> more = stream.next();
                    if (more.isEmpty()) {
                        return Long.MAX_VALUE;
                    }
                    marks = more.get().data().asReadOnlyByteBuffer();
                } else if (marks.getLong(marks.position()) > offset) {
                    return marks.getLong(marks.position());
                } else {
                    millis = TimeUnit.SECONDS.toMillis(marks.getLong(marks.position() + Long.BYTES));
                    marks.position(marks.position() + MARK_BYTES);
                }
            }
        }
    }
}
