package io.surestate.command.follow;

import io.surestate.command.OutputClosedException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Writes task output to a shared stream as whole, prefixed lines. Not thread-safe. */
final class LineSink {
    private static final int LINE_BYTES_MAX = 64 << 10;

    private final PrintStream to;
    private final byte[] prefix;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /**
     * Creates a sink that writes to this stream.
     *
     * @param prefix is empty if bytes are to be passed on as they are
     */
    LineSink(PrintStream to, String prefix) {
        this.to = to;
        this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Writes the complete lines.
     *
     * @throws OutputClosedException if the stream is closed; {@link #end} throws it too
     */
    void write(byte[] data) {
        if (prefix.length == 0) {
            to.write(data, 0, data.length);
            check();
            return;
        }
        for (byte b : data) {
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
        if (to.checkError()) {
            throw new OutputClosedException();
        }
    }
}
