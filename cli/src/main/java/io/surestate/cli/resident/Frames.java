package io.surestate.cli.resident;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * The protocol of {@code ssctl-client.pl}: each frame is a type, a length of four bytes, and a payload. One thread may read
 * while others write.
 */
final class Frames {
    /** From the client: its process id, the number of arguments, the arguments and the variables, separated by NUL. */
    static final char REQUEST = 'Q';
    /** From the client, and back: shows that the resident process still responds. */
    static final char PING = 'P';
    /** From the client: confirms a commit or an output; a payload is the error of the write. */
    static final char ACKNOWLEDGE = 'A';
    /** The command will call a server and change nothing, so the client may repeat it. */
    static final char COMMIT_READ = 'R';

    static final char COMMIT_WRITE = 'W';
    static final char OUTPUT = 'O';
    static final char ERROR_OUTPUT = 'E';
    /** Asks the client for one read of its standard input. Its answer has the bytes; none is the end. */
    static final char INPUT = 'I';
    /** From the client, in place of input: the error of the read. */
    static final char INPUT_ERROR = 'F';
    /** From the client: a signal ends it as soon as the command has cleaned up and the connection is closed. */
    static final char SIGNAL = 'S';
    /** The exit code, in decimal. */
    static final char EXIT = 'X';

    private static final int HEADER_BYTES = 5;
    private static final int PAYLOAD_BYTES_MAX = 1 << 20;

    private final SocketChannel channel;

    record Frame(char type, ByteBuffer payload) {}

    Frames(SocketChannel channel) {
        this.channel = channel;
    }

    Frame read() throws IOException {
        ByteBuffer header = read(HEADER_BYTES);
        char type = (char) header.get();
        int length = header.getInt();
        if (length < 0 || length > PAYLOAD_BYTES_MAX) {
            throw new IOException("frame of " + length + " bytes");
        }
        return new Frame(type, read(length));
    }

    private ByteBuffer read(int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes) < 0) {
                throw new EOFException();
            }
        }
        return bytes.flip();
    }

    synchronized void write(char type, byte... payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put((byte) type)
                .putInt(payload.length)
                .put(payload)
                .flip();
        while (frame.hasRemaining()) {
            channel.write(frame);
        }
    }
}
