package io.surestate.cli.resident;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Accepts clients until it has been idle, or its socket or its program has been replaced or deleted. */
final class ResidentServer implements AutoCloseable {
    /** Further commands run in their own processes. */
    private static final int COMMANDS_MAX = 32;

    /** Of those, the ones that stay attached to a job. Each may buffer some megabytes of input. */
    private static final int ATTACHED_MAX = 8;

    private static final long CHECK_MILLIS = 1_000;

    private final Path socket;
    private final Path program;
    private final List<Object> socketIdentity;
    private final List<Object> programIdentity;
    private final ServerSocketChannel listener;
    private final Semaphore slots = new Semaphore(COMMANDS_MAX);
    private final Semaphore attachedSlots = new Semaphore(ATTACHED_MAX);
    private final ClientPool clients = new ClientPool(System::nanoTime);
    private volatile long activeNanos = System.nanoTime();
    private volatile boolean stopping;

    /** The socket's directory must be private to the user. */
    ResidentServer(Path socket, Path program) throws IOException {
        this.socket = socket;
        this.program = program;
        this.programIdentity = identity(program);
        Files.deleteIfExists(socket);
        this.listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        this.socketIdentity = identity(socket);
    }

    void serve(Duration idleMax) throws IOException {
        try (Selector selector = Selector.open()) {
            listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            while (!stopping
                    && !isIdle(idleMax)
                    && ownsSocket()
                    && identity(program).equals(programIdentity)) {
                selector.select(CHECK_MILLIS);
                selector.selectedKeys().clear();
                SocketChannel client = listener.accept();
                if (client != null) {
                    admit(client);
                } else {
                    clients.closeStale();
                }
            }
        }
    }

    /** Makes {@link #serve} return. Any thread. */
    void stop() {
        stopping = true;
    }

    private void admit(SocketChannel client) throws IOException {
        if (!slots.tryAcquire()) {
            client.close();
            return;
        }
        new Thread(
                        () -> {
                            try {
                                new ClientConnection(client, attachedSlots, clients).serve();
                            } finally {
                                activeNanos = System.nanoTime();
                                slots.release();
                            }
                        },
                        "ssctl-client")
                .start();
    }

    private boolean isIdle(Duration idleMax) {
        return slots.availablePermits() == COMMANDS_MAX && System.nanoTime() - activeNanos > idleMax.toNanos();
    }

    private boolean ownsSocket() {
        return !socketIdentity.isEmpty() && identity(socket).equals(socketIdentity);
    }

    /** Empty for a file that is gone. */
    private static List<Object> identity(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return List.of(String.valueOf(attributes.fileKey()), attributes.lastModifiedTime());
        } catch (IOException gone) {
            return List.of();
        }
    }

    /** Waits for the commands that are running. */
    @Override
    public void close() throws IOException {
        try (listener) {
            if (ownsSocket()) {
                Files.deleteIfExists(socket);
            }
        } finally {
            slots.acquireUninterruptibly(COMMANDS_MAX);
        }
    }
}
