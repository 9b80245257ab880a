package io.surestate.cli.resident;

import io.surestate.cli.BorrowedClient;
import io.surestate.cli.Caller;
import io.surestate.cli.Invocation;
import io.surestate.client.ClusterClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Runs one command for a client. Until the commit nothing reaches the client or a server, and a command that ends or is
 * abandoned before it, as with {@code --help} or a usage error, is left to the client.
 */
final class RemoteCaller implements Caller {
    private enum State {
        TENTATIVE,
        COMMITTED,
        ABANDONED
    }

    private final ClientRequest request;
    private final ClientStreams streams;
    private final CommandThreads threads;
    private final Semaphore attachedSlots;
    private final ClientPool clients;
    private final ByteArrayOutputStream earlyWarnings = new ByteArrayOutputStream();
    private volatile State state = State.TENTATIVE;
    private boolean readOnly;
    private boolean attached;

    RemoteCaller(
            ClientRequest request,
            ClientStreams streams,
            CommandThreads threads,
            Semaphore attachedSlots,
            ClientPool clients) {
        this.clients = clients;
        this.request = request;
        this.streams = streams;
        this.threads = threads;
        this.attachedSlots = attachedSlots;
    }

    /** Returns the exit code; empty if the command is left to the client. */
    OptionalInt run() {
        if (request.hasArgumentFile()) {
            return OptionalInt.empty();
        }
        try {
            int code = new Invocation(
                            new Input(),
                            new Output(Frames.OUTPUT),
                            new Output(Frames.ERROR_OUTPUT),
                            request.environment(),
                            false,
                            () -> false,
                            this)
                    .run(request.arguments().toArray(String[]::new));
            return state == State.COMMITTED ? OptionalInt.of(code) : OptionalInt.empty();
        } finally {
            if (attached) {
                attachedSlots.release();
            }
        }
    }

    @Override
    public Path proc() {
        return Path.of("/proc", Long.toString(request.pid()));
    }

    @Override
    public Path directory() {
        try {
            Path link = proc().resolve("cwd");
            Path directory = Files.readSymbolicLink(link);
            if (Files.isSameFile(link, directory)) {
                return directory;
            }
        } catch (IOException deletedOrHidden) {
            // The caller can still use it.
        }
        throw abandon();
    }

    @Override
    public void begin(String command) {
        if (!ResidentCommands.includes(command)) {
            throw abandon();
        }
        readOnly = ResidentCommands.isReadOnly(command);
        if (ResidentCommands.staysAttached(command)) {
            attached = sharesControlGroup() && attachedSlots.tryAcquire();
            if (!attached) {
                throw abandon();
            }
        }
    }

    /** Otherwise the end of another login session or service could kill this process while the client's job runs. */
    private boolean sharesControlGroup() {
        try {
            return Files.readString(proc().resolve("cgroup"))
                    .equals(Files.readString(SELF.proc().resolve("cgroup")));
        } catch (IOException unknown) {
            return false;
        }
    }

    @Override
    public void addShutdownHook(Thread hook) {
        threads.addHook(hook);
    }

    @Override
    public void removeShutdownHook(Thread hook) {
        threads.removeHook(hook);
    }

    @Override
    public Thread newThread(Runnable work) {
        return threads.newThread(work);
    }

    @Override
    public void sleep(Duration length) {
        threads.sleep(length);
    }

    @Override
    public void requireOwnProcess() {
        throw abandon();
    }

    @Override
    public Path file(String name) {
        Path file = name.startsWith("/") ? Path.of(name) : directory().resolve(name);
        boolean isOfProcess = file.normalize().toString().matches("/(proc|dev/fd)/.*|/dev/std.*");
        if (name.equals("-")
                || isOfProcess
                || (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(file))) {
            throw abandon();
        }
        return file;
    }

    @Override
    public void commit() {
        if (state == State.ABANDONED) {
            throw abandon();
        }
        if (state == State.TENTATIVE) {
            try {
                streams.send(readOnly ? Frames.COMMIT_READ : Frames.COMMIT_WRITE);
                state = State.COMMITTED;
                if (earlyWarnings.size() > 0) {
                    streams.send(Frames.ERROR_OUTPUT, earlyWarnings.toByteArray());
                }
            } catch (IOException failed) {
                if (state != State.COMMITTED) {
                    throw abandon();
                }
            }
        }
    }

    @Override
    public BorrowedClient client(Object settings, Supplier<ClusterClient> open) {
        return clients.borrow(settings, open);
    }

    private IllegalStateException abandon() {
        if (state == State.TENTATIVE) {
            state = State.ABANDONED;
        }
        return new IllegalStateException("the command needs a process of its own");
    }

    private final class Input extends InputStream {
        private ByteBuffer received = ByteBuffer.allocate(0);

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int from, int count) throws IOException {
            if (state != State.COMMITTED) {
                throw abandon();
            }
            if (count > 0 && !received.hasRemaining()) {
                received = streams.read();
                if (!received.hasRemaining()) {
                    return -1;
                }
            }
            int length = Math.min(count, received.remaining());
            received.get(bytes, from, length);
            return length;
        }
    }

    private final class Output extends OutputStream {
        private final char type;

        Output(char type) {
            this.type = type;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            if (state == State.COMMITTED) {
                streams.send(type, Arrays.copyOfRange(bytes, from, from + count));
            } else if (type == Frames.ERROR_OUTPUT) {
                earlyWarnings.write(bytes, from, count);
            } else {
                state = State.ABANDONED;
            }
        }
    }
}
