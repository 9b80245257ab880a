package io.surestate.cli.resident;

import io.surestate.daemon.PeerUid;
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
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Accepts clients until its lifetime is over, or its socket, its program, Java or the time zone has been replaced. */
final class ResidentServer implements AutoCloseable {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int BACKLOG = 4_096;
    private static final long OWNER = -1;

    private final ServerSocketChannel listener;
    private final Selector selector = Selector.open();
    private final Path socket;
    private final Host host;
    private final List<Object> socketIdentity;
    private final List<List<Object>> installation;
    private final Dispatcher dispatcher;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile boolean stopping;

    /** Says when a process that nobody needs should exit. */
    interface Lifetime {
        boolean isOver(Duration idle, boolean hasServed);
    }

    /** Takes a listener that is bound to this path. */
    ResidentServer(ServerSocketChannel listener, Path socket, Host host) throws IOException {
        this.listener = listener;
        this.socket = socket;
        this.host = host;
        this.socketIdentity = identity(socket);
        this.installation = installation();
        this.dispatcher = new Dispatcher(host);
    }

    /** Listens for everybody who can enter the socket's directory. */
    static ResidentServer bind(Path socket, Host host) throws IOException {
        if (Files.exists(socket)
                && !Files.readAttributes(socket, BasicFileAttributes.class).isOther()) {
            throw new IOException("it exists, and is no socket");
        }
        Files.deleteIfExists(socket);
        ServerSocketChannel listener =
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket), BACKLOG);
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
        return new ResidentServer(listener, socket, host);
    }

    /** After an error outside a command, such as a full heap, a fresh process is safer. */
    void stopOnErrors() {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            if (failure instanceof Error) {
                stop();
            }
        });
    }

    void serve(Lifetime lifetime) throws IOException {
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        long tickedNanos = System.nanoTime();
        while (!stopping) {
            selector.select(key -> {}, TICK.toMillis());
            SocketChannel client = listener.accept();
            if (client != null) {
                admit(client);
            }
            if (System.nanoTime() - tickedNanos >= TICK.toNanos()) {
                tickedNanos = System.nanoTime();
                dispatcher.tick();
                if (isOutdated() || lifetime.isOver(dispatcher.idle(), dispatcher.hasServed())) {
                    stop();
                }
            }
        }
    }

    /** Has SIGTERM wait for the commands that are running. */
    void finishOnSignal() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stop();
            closed.join();
        }));
    }

    /** Makes {@link #serve} return. Any thread. */
    void stop() {
        stopping = true;
        selector.wakeup();
    }

    private void admit(SocketChannel channel) {
        ClientConnection client = new ClientConnection(channel);
        try {
            // Only its owner can reach the socket of a resident process.
            dispatcher.admit(host.shared() ? PeerUid.of(channel) : OWNER, client);
        } catch (IOException clientGone) {
            client.close();
        }
    }

    private boolean isOutdated() {
        return !ownsSocket() || !installation().equals(installation) || host.hasUsedHalfItsCpuTime();
    }

    private List<List<Object>> installation() {
        return Stream.of(
                        host.program(),
                        Path.of(System.getProperty("java.home"), "lib", "modules"),
                        Path.of("/etc/localtime"))
                .map(ResidentServer::identity)
                .toList();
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
        try (listener;
                selector) {
            if (ownsSocket()) {
                Files.deleteIfExists(socket);
            }
        } finally {
            try {
                dispatcher.close();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            } finally {
                closed.complete(true);
            }
        }
    }
}
