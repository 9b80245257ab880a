package io.surestate.agent.step.owner;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the requests of one srun and writes its answers, without ever waiting for it. Not thread-safe. */
final class SrunConnection {
    static final int BYTES = 1_024;
    private static final int READ_BYTES = 4_096;

    private final SocketChannel channel;
    private final SelectionKey key;
    private StringBuilder received = new StringBuilder();
    private ByteBuffer unsent = ByteBuffer.allocate(0);

    SrunConnection(SocketChannel channel, Selector selector, Consumer<SrunConnection> onReady) throws IOException {
        this.channel = channel;
        this.key = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        key.attach((Runnable) () -> onReady.accept(this));
    }

    /** Goes on with the last answer or else with the next request, and returns that once it is whole. */
    Optional<String> poll() {
        if (unsent.hasRemaining()) {
            flush();
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        try {
            if (channel.read(bytes) < 0) {
                close();
            }
        } catch (IOException srunGone) {
            close();
        }
        received.append(StandardCharsets.ISO_8859_1.decode(bytes.flip()));
        if (received.isEmpty() || received.charAt(received.length() - 1) != '\n') {
            return Optional.empty();
        }
        String line = received.toString().strip();
        received = new StringBuilder();
        return Optional.of(line);
    }

    void send(String line) {
        ByteBuffer more = StandardCharsets.UTF_8.encode(line + "\n");
        unsent = ByteBuffer.allocate(unsent.remaining() + more.remaining())
                .put(unsent)
                .put(more)
                .flip();
        flush();
    }

    private void flush() {
        try {
            channel.write(unsent);
            key.interestOps(unsent.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        } catch (IOException srunGone) {
            close();
        }
        if (!unsent.hasRemaining()) {
            unsent = ByteBuffer.allocate(0);
        }
    }

    /** Estimates its memory. */
    int bytes() {
        return BYTES + received.capacity() + unsent.capacity();
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    void close() {
        try {
            channel.close();
        } catch (IOException harmless) {
            // The descriptor is released anyway.
        }
    }
}
