package io.surestate.cli.resident;

import io.surestate.cli.Invocation;
import io.surestate.cli.JavaOptions;
import io.surestate.cli.resident.CommandState.Elsewhere;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.command.Account;
import io.surestate.command.Caller;
import io.surestate.command.FileStatus;
import io.surestate.command.RawText;
import io.surestate.command.SrunProcess;
import io.surestate.command.StandardInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Runs one command for a client, and gets all that belongs to the client from the client. Thread-safe.
 *
 * <p>A command begins as a short one: the client keeps its output until the end, and what it reads is charged to its {@link Slot}, which
 * is its share of this process. Beyond that share it is <em>abandoned</em>, and the client starts it over in another process. A command
 * that runs for as long as a job <em>attaches</em> instead: its output is streamed, and it is no longer charged.
 */
final class RemoteCaller implements Caller {
    private final ClientRequest request;
    private final ClientStreams streams;
    private final CommandThreads threads;
    private final Host host;
    private final Slot slot;
    private final CommandState state;
    private final AtomicLong replyBytes = new AtomicLong();

    RemoteCaller(ClientRequest request, ClientStreams streams, CommandThreads threads, Host host, Slot slot) {
        this.request = request;
        this.streams = streams;
        this.threads = threads;
        this.host = host;
        this.slot = slot;
        this.state = new CommandState(streams);
    }

    /** Returns the exit code, or empty if the command is left to the client. */
    OptionalInt run() {
        // System properties hold for a whole JVM. In a step, they are meant for its tasks.
        if (!request.step()
                && (request.hasArgumentFile()
                        || !JavaOptions.properties(request.environment()).isEmpty())) {
            return OptionalInt.empty();
        }
        int code = new Invocation(
                        state.input(),
                        state.output(Frames.OUTPUT),
                        state.output(Frames.ERROR_OUTPUT),
                        request.environment(),
                        false,
                        () -> false,
                        this)
                .run(request.arguments().toArray(String[]::new));
        return state.isAbandoned() ? OptionalInt.empty() : OptionalInt.of(code);
    }

    @Override
    public Path directory() {
        return request.directory();
    }

    @Override
    public Account account() {
        return request.account();
    }

    @Override
    public ZoneId zone() {
        return request.zone().orElseThrow(() -> state.abandon(Elsewhere.OWN_PROCESS));
    }

    @Override
    public StandardInput input() {
        return request.input();
    }

    @Override
    public Optional<FileStatus> status(Path file) {
        try {
            String[] words = new String(ask(Frames.STATUS, file.toString()), StandardCharsets.US_ASCII).split(" ", 2);
            return Optional.of(new FileStatus(Integer.parseInt(words[0]), words.length > 1));
        } catch (IOException | NumberFormatException missing) {
            return Optional.empty();
        }
    }

    @Override
    public byte[] read(Path file, int bytesMax) throws IOException {
        return counted(ask(Frames.READ_FILE, bytesMax + "\0" + file));
    }

    @Override
    public byte[] readSocket(Path socket, int bytesMax, Duration silenceMax) throws IOException {
        return counted(ask(Frames.READ_SOCKET, bytesMax + "\0" + socket + "\0" + silenceMax.toSeconds()));
    }

    private byte[] ask(char type, String question) throws IOException {
        return streams.ask(type, request.step() ? RawText.encode(question) : question.getBytes(StandardCharsets.UTF_8));
    }

    /** A command that can no longer start over reads only its token again, and keeps just the last, so that is not charged. */
    private byte[] counted(byte[] bytes) {
        if (state.canStartOver()) {
            charge(bytes.length);
        }
        return bytes;
    }

    private void charge(int bytes) {
        if (!state.isAttachable() && !slot.take(bytes)) {
            throw state.abandon(beyondThisProcess());
        }
    }

    private Elsewhere beyondThisProcess() {
        return host.shared() ? Elsewhere.USERS_PROCESS : Elsewhere.OWN_PROCESS;
    }

    @Override
    public Optional<SrunProcess.ThinClient> thinSrun() {
        return request.step() ? Optional.of(new RemoteSrun(streams)) : Optional.empty();
    }

    @Override
    public boolean isLocal(Path file) {
        Path normal = file.normalize();
        return !host.shared()
                && request.mounts().equals(host.mounts())
                && file.isAbsolute()
                && !RawText.hasRawBytes(file.toString())
                && !normal.startsWith("/proc")
                && (!normal.startsWith("/dev") || normal.startsWith("/dev/shm"));
    }

    @Override
    public void requireLocal(Path file) {
        if (!isLocal(file)) {
            throw state.abandon(beyondThisProcess());
        }
    }

    @Override
    public void begin(String command) {
        // A step attaches only once it knows that it needs other nodes.
        switch (request.step()
                ? CommandTable.Place.SERVICE
                : CommandTable.placeOf(command.replaceFirst("^ssctl ", ""))) {
            case SERVICE -> {}
            case RESIDENT -> attach();
            case OWN -> requireOwnProcess();
        }
    }

    @Override
    public void requireOwnProcess() {
        throw state.abandon(Elsewhere.OWN_PROCESS);
    }

    @Override
    public void attach() {
        if (!state.isAttachable()) {
            if (!host.outlasts(this) || !slot.attach(request.step())) {
                throw state.abandon(beyondThisProcess());
            }
            state.attach();
        }
    }

    @Override
    public void beforeCall(boolean changes) {
        state.beforeCall(changes);
    }

    /** An attached command has connections of its own, which follow renewed certificates. The steps of a job share theirs. */
    @Override
    public ClusterClient client(List<Endpoint> servers, RandomGenerator random, Credentials credentials) {
        if (!host.mayConnect().test(servers)) {
            throw state.abandon(Elsewhere.USERS_PROCESS);
        }
        if (state.isAttachable() && !request.step()) {
            return SELF.client(servers, random, credentials);
        }
        return slot.client(servers, random, credentials, (method, bytes) -> {
            // A command that changes many jobs drops each reply before it gets the next.
            if (state.canStartOver() || method.startsWith("List")) {
                charge(bytes);
                replyBytes.addAndGet(state.isAttachable() ? 0 : bytes);
            }
        });
    }

    @Override
    public void awaitTurn() {
        try {
            if (host.shared()) {
                slot.awaitTurn();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the command has ended");
        }
    }

    @Override
    public void forgetReplies() {
        slot.release(replyBytes.getAndSet(0));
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
    public void trapSignals(List<String> names, Consumer<String> handler) {
        threads.trap(handler);
        try {
            streams.tell(Frames.TRAP, String.join("\0", names).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException clientGone) {
            // Then no signal comes.
        }
    }

    @Override
    public Thread newThread(Runnable work) {
        return threads.newThread(work);
    }

    @Override
    public void sleep(Duration length) {
        threads.sleep(length);
    }
}
