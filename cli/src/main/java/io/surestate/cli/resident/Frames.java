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
    /** To the client when its turn has come: the program and the network namespace, separated by NUL. */
    static final char HELLO = 'H';
    /** To the client, in place of a greeting: too many calls of its account wait, so it must connect again later. */
    static final char BUSY = 'B';
    /** From the client: a {@link ClientRequest}. */
    static final char REQUEST = 'Q';

    /** The thin srun of a batch job sends its request as this type. */
    static final char STEP_REQUEST = 'R';

    /** This asks such a client for an operation of {@link RemoteSrun}. */
    static final char STEP = 'Z';

    /** Such a client reports the exit code of its child with this, as one byte. */
    static final char CHILD_EXIT = 'C';
    /** From the client and back, or to a client that waits for its turn: shows that the process still responds. */
    static final char PING = 'P';
    /** The command must start over: in the user's resident process if the payload is {@code user}, else in a new JVM. */
    static final char DECLINE = 'D';

    /** Asks for the mode of a file, in decimal, followed by a space and {@code w} if the caller may write to it. */
    static final char STATUS = 'M';
    /** Asks for the start of a file: the number of bytes and the path, separated by NUL. */
    static final char READ_FILE = 'G';
    /** The same of a Unix socket; the seconds of silence after which to give up come third. */
    static final char READ_SOCKET = 'K';
    /** Asks the client to note that the command will change something, and so cannot start over. */
    static final char COMMIT = 'W';
    /** From the client: answers one of the four above, or confirms the output of an attached command. */
    static final char ANSWER = 'A';
    /** From the client, in place of an answer: the error's number, a space, and its text. */
    static final char FAILURE = 'N';

    /** From now on the client writes and confirms each output. Until then it keeps the output for the end. */
    static final char ATTACH = 'T';

    static final char OUTPUT = 'O';
    static final char ERROR_OUTPUT = 'E';
    /** Asks the client for one read of its standard input. Its answer has the bytes; none is the end. */
    static final char INPUT = 'I';
    /** From the client, in place of input: as {@link #FAILURE}. */
    static final char INPUT_ERROR = 'F';
    /** From the client: a signal ends it as soon as the command has cleaned up and the connection is closed. */
    static final char SIGNAL = 'S';
    /** Names, separated by NUL, the signals that the client is to report instead. From the client: one of them has come. */
    static final char TRAP = 'Y';

    /** The exit code, in decimal. */
    static final char EXIT = 'X';

    static final int PAYLOAD_BYTES_MAX = 2 << 20;
    private static final int HEADER_BYTES = 5;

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
        ByteBuffer frame = encode(type, payload);
        while (frame.hasRemaining()) {
            channel.write(frame);
        }
    }

    static ByteBuffer encode(char type, byte... payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put((byte) type)
                .putInt(payload.length)
                .put(payload)
                .flip();
    }
}
