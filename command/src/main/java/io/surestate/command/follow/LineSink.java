package io.surestate.command.follow;

import io.surestate.command.OutputClosedException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** Writes task output to a shared stream as whole, prefixed lines. Not thread-safe. */
final class LineSink {
    private static final int LINE_BYTES_MAX = 64 << 10;

    private final PrintStream to;
    private final byte[] prefix;
    private final boolean timestamps;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private boolean inLine;

    /**
     * Creates a sink that writes to this stream.
     *
     * @param prefix is empty if, without timestamps, bytes are to be passed on as they are
     */
    LineSink(PrintStream to, String prefix, boolean timestamps) {
        this.timestamps = timestamps;
        this.to = to;
        this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Writes the complete lines.
     *
     * @param timeMillis is when the task wrote the data, or 0 if that is unknown
     * @throws OutputClosedException if the stream is closed; {@link #end} throws it too
     */
    void write(byte[] data, long timeMillis) {
        if (prefix.length == 0 && !timestamps) {
            to.write(data, 0, data.length);
            check();
            return;
        }
        for (byte b : data) {
            if (timestamps && !inLine) {
                line.writeBytes(((timeMillis == 0 ? "-" : Instant.ofEpochMilli(timeMillis)) + " ")
                        .getBytes(StandardCharsets.UTF_8));
            }
            inLine = b != '\n';
            line.write(b);
            if (b == '\n' || line.size() >= LINE_BYTES_MAX) {
                emit();
            }
        }
    }

    /** Writes the final unterminated line. */
    void end() {
        if (line.size() > 0) {
            line.write('\n');
            emit();
        }
    }

    private void emit() {
        byte[] content = line.toByteArray();
        line.reset();
        synchronized (to) {
            to.write(prefix, 0, prefix.length);
            to.write(content, 0, content.length);
            check();
        }
    }

    /** Flushes the stream, and throws if it has failed. Print streams report failures only through checkError. */
    private void check() {
        OutputClosedException.throwIfClosed(to);
    }
}
