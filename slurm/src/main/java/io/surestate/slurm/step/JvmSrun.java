package io.surestate.slurm.step;

import io.surestate.api.step.OwnerProtocol;
import io.surestate.command.CliContext;
import io.surestate.command.SrunProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Represents an srun that is this JVM, as that of {@code --pty} is. Not thread-safe. */
final class JvmSrun implements SrunProcess, AutoCloseable {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final CliContext context;
    private final Path work;

    private String ticket;
    private Optional<FileChannel> lock = Optional.empty();

    JvmSrun(CliContext context, JobAllocation job) {
        context.caller().requireOwnProcess();
        this.context = context;
        this.ticket = context.environment().getOrDefault(OwnerProtocol.TICKET_VARIABLE, "");
        this.work = job.state().resolveSibling("");
    }

    @Override
    public String askOwner(String request) throws IOException {
        String line = ticket() + " " + request + "\n";
        while (Files.exists(work.resolve(OwnerProtocol.SOCKET))) {
            try (SocketChannel owner = SocketChannel.open(StandardProtocolFamily.UNIX)) {
                OwnerProtocol.withAddress(work, OwnerProtocol.SOCKET, owner::connect);
                Channels.newOutputStream(owner).write(line.getBytes(StandardCharsets.US_ASCII));
                BufferedReader answers = new BufferedReader(Channels.newReader(owner, StandardCharsets.UTF_8));
                String answer = answers.readLine();
                if (answer != null && !answer.equals(OwnerProtocol.QUEUED)) {
                    return answer;
                }
                answers.lines().takeWhile(message -> !message.isEmpty()).forEach(context.err()::println);
            } catch (IOException | UncheckedIOException agentRestarts) {
                context.pause().sleep(RETRY_INTERVAL);
            }
        }
        throw new IOException("the job has ended");
    }

    /** A thin client that has become this JVM has the lock of its ticket already. */
    private String ticket() throws IOException {
        if (ticket.isEmpty()) {
            long chosen = context.random().nextLong(OwnerProtocol.TICKET_MAX);
            lock = Optional.of(FileChannel.open(work.resolve(OwnerProtocol.LOCK_FILE), StandardOpenOption.WRITE));
            lock.get().lock(chosen, 1, false);
            ticket = Long.toString(chosen);
        }
        return ticket;
    }

    @Override
    public boolean contains(Path file, int bytesMax, Pattern pattern) {
        try {
            return pattern.matcher(new String(context.caller().read(file, bytesMax), StandardCharsets.ISO_8859_1))
                    .find();
        } catch (IOException unreadable) {
            return false;
        }
    }

    @Override
    public Path realPath(Path file) throws IOException {
        return file.toRealPath();
    }

    @Override
    public void truncate(Path file) throws IOException {
        if (Files.isRegularFile(file)) {
            Files.writeString(file, "");
        }
    }

    @Override
    public CompletableFuture<Integer> startChild(List<String> command, Map<String, String> variables)
            throws IOException {
        ProcessBuilder child = new ProcessBuilder(command).inheritIO();
        child.environment().putAll(variables);
        child.environment().remove(OwnerProtocol.TICKET_VARIABLE);
        return child.start().onExit().thenApply(Process::exitValue);
    }

    @Override
    public void close() throws IOException {
        if (lock.isPresent()) {
            lock.get().close();
        }
    }
}
