package io.surestate.slurm.step;

import com.google.common.base.Strings;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Serves the connections of a step's nodes to its {@link PmiExchange}, on one thread that never waits for a node. A node greets with
 * the step's secret and its own number, and then sends lines. Thread-safe.
 */
final class PmiPort implements AutoCloseable {
    private static final int NODE_DIGITS = 6;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int LINE_BYTES_MAX = 1 << 20;

    /** So many more connections than the step has nodes may owe their greeting. Beyond that, the oldest is closed. */
    private static final int STRANGERS_MAX = 64;

    /** The port's thread makes these calls. */
    interface Listener {
        void joined();

        void received(int node, String line);
    }

    private final String secret;
    private final ServerSocketChannel server;
    private final Selector selector;

    /** This holds what each node is still to get, also before it connects. The nodes share the bytes of a broadcast. */
    private final List<Queue<ByteBuffer>> unsent;

    private final Set<Connection> strangers = new LinkedHashSet<>();
    private final List<Connection> members = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final AtomicBoolean hasNews = new AtomicBoolean();

    /** Whichever of {@link #serve} and {@link #close} comes first releases the sockets. */
    private final AtomicBoolean claimed = new AtomicBoolean();

    private volatile boolean closed;

    /** @param number is 0 for any free port */
    PmiPort(int nodes, String secret, int number) throws IOException {
        this.secret = secret;
        this.unsent = Stream.<Queue<ByteBuffer>>generate(ConcurrentLinkedQueue::new)
                .limit(nodes)
                .toList();
        this.selector = Selector.open();
        this.server = ServerSocketChannel.open();
        server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        try {
            server.bind(new InetSocketAddress(number), nodes + STRANGERS_MAX);
        } catch (IOException taken) {
            release();
            throw taken;
        }
    }

    String secret() {
        return secret;
    }

    int number() {
        return server.socket().getLocalPort();
    }

    String greeting(int node) {
        return secret + Strings.padStart(Integer.toString(node), NODE_DIGITS, '0');
    }

    void send(int node, String lines) {
        enqueue(unsent.subList(node, node + 1), lines);
    }

    void sendToAll(String lines) {
        enqueue(unsent, lines);
    }

    private void enqueue(List<Queue<ByteBuffer>> queues, String lines) {
        byte[] bytes = lines.getBytes(StandardCharsets.ISO_8859_1);
        queues.forEach(queue -> queue.add(ByteBuffer.wrap(bytes)));
        hasNews.set(true);
        selector.wakeup();
    }

    /** Returns once the port is closed. */
    void serve(Listener listener) throws IOException {
        if (claimed.getAndSet(true)) {
            return;
        }
        try {
            while (!closed && !Thread.currentThread().isInterrupted()) {
                serveReady(listener);
            }
        } finally {
            release();
        }
    }

    private void release() throws IOException {
        try (selector) {
            for (SelectionKey key : List.copyOf(selector.keys())) {
                key.channel().close();
            }
        }
    }

    private void serveReady(Listener listener) throws IOException {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
            if (key.attachment() instanceof Connection connection) {
                connection.serve(listener);
            } else {
                accept();
            }
        }
        selector.selectedKeys().clear();
        if (hasNews.getAndSet(false)) {
            members.forEach(Connection::updateInterest);
        }
    }

    private void accept() throws IOException {
        SocketChannel socket = server.accept();
        if (socket == null) {
            return;
        }
        Connection connection = new Connection(socket);
        connection.key.attach(connection);
        strangers.add(connection);
        if (strangers.size() > unsent.size() + STRANGERS_MAX) {
            strangers.iterator().next().drop();
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        selector.wakeup();
        if (!claimed.getAndSet(true)) {
            release();
        }
    }

    private final class Connection {
        private final SocketChannel socket;
        private final SelectionKey key;
        private final StringBuilder line = new StringBuilder();

        /** This is negative until the node has greeted. */
        private int node = -1;

        Connection(SocketChannel socket) throws IOException {
            this.socket = socket;
            this.key = socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        }

        void serve(Listener listener) throws IOException {
            try {
                read(listener);
                if (node >= 0) {
                    write();
                }
            } catch (IOException broken) {
                // The node's exit code tells what became of its tasks.
                drop();
            }
        }

        private void read(Listener listener) throws IOException {
            if (socket.read(buffer.clear()) < 0 || line.length() > LINE_BYTES_MAX) {
                throw new EOFException();
            }
            for (buffer.flip(); buffer.hasRemaining(); ) {
                char next = (char) Byte.toUnsignedInt(buffer.get());
                if (node >= 0 && next == '\n') {
                    listener.received(node, line.toString());
                    line.setLength(0);
                    continue;
                }
                line.append(next);
                if (node < 0 && line.length() == secret.length() + NODE_DIGITS) {
                    admit();
                    listener.joined();
                }
            }
        }

        private void admit() throws IOException {
            String number = line.substring(secret.length());
            byte[] given = line.substring(0, secret.length()).getBytes(StandardCharsets.ISO_8859_1);
            if (!MessageDigest.isEqual(given, secret.getBytes(StandardCharsets.ISO_8859_1))
                    || !number.matches("[0-9]+")
                    || Integer.parseInt(number) >= unsent.size()) {
                throw new IOException("the greeting is not of this step");
            }
            node = Integer.parseInt(number);
            line.setLength(0);
            strangers.remove(this);
            members.add(this);
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        }

        /** Writes one piece, since the JDK copies all that it is given, however little the socket takes. */
        private void write() throws IOException {
            ByteBuffer next = unsent.get(node).peek();
            if (next != null) {
                next.position(next.position()
                        + socket.write(next.slice(next.position(), Math.min(next.remaining(), BUFFER_BYTES))));
                if (!next.hasRemaining()) {
                    unsent.get(node).remove();
                }
            }
            updateInterest();
        }

        void updateInterest() {
            if (key.isValid()) {
                key.interestOps(SelectionKey.OP_READ | (unsent.get(node).isEmpty() ? 0 : SelectionKey.OP_WRITE));
            }
        }

        void drop() throws IOException {
            strangers.remove(this);
            socket.close();
        }
    }
}
