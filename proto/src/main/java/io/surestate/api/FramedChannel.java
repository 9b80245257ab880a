package io.surestate.api;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/** Messages that each follow their length, as between the simulator and a scheduler. Not thread-safe. */
public final class FramedChannel implements AutoCloseable {
    /** The first round has all nodes. */
    private static final int MESSAGE_BYTES_MAX = 1 << 30;

    private final SocketChannel channel;

    /** Takes a blocking channel. */
    public FramedChannel(SocketChannel channel) {
        this.channel = channel;
    }

    public void write(MessageLite message) throws IOException {
        byte[] bytes = message.toByteArray();
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .flip();
        while (frame.hasRemaining()) {
            channel.write(frame);
        }
    }

    /** Returns the next message, or empty if the other side has closed the channel. */
    public <T> Optional<T> read(Parser<T> parser) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
        if (!fill(header)) {
            return Optional.empty();
        }
        int length = header.getInt(0);
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new IOException("message: " + length + " bytes (expected: 0 to " + MESSAGE_BYTES_MAX + ")");
        }
        ByteBuffer body = ByteBuffer.allocate(length);
        return fill(body) ? Optional.of(parser.parseFrom(body.flip())) : Optional.empty();
    }

    private boolean fill(ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            if (channel.read(buffer) < 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
