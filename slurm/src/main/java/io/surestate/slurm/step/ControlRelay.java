package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import io.surestate.command.CliContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Follows the requests to a step on the node of srun, and repeats each on the step's other nodes. */
final class ControlRelay implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int THREADS_MAX = 128;

    private final CliContext context;
    private final Path file;
    private final Path relayed;
    private final List<RemoteTasks> nodes;
    private volatile boolean closed;

    private ControlRelay(CliContext context, StepJournal journal, List<RemoteTasks> nodes) {
        this.context = context;
        this.file = journal.file(StepProtocol.CONTROL_FILE);
        this.relayed = journal.file(StepJournal.RELAYED_FILE);
        this.nodes = nodes;
    }

    static ControlRelay start(CliContext context, StepJournal journal, List<RemoteTasks> nodes) {
        ControlRelay relay = new ControlRelay(context, journal, nodes);
        if (!nodes.isEmpty()) {
            context.threads().newThread(relay::follow).start();
        }
        return relay;
    }

    private void follow() {
        int offset = (int) relayed.toFile().length();
        while (!closed && !Thread.currentThread().isInterrupted()) {
            if (file.toFile().length() > offset) {
                String text = read();
                int end = Math.max(offset, text.lastIndexOf('\n') + 1);
                text.substring(Math.min(offset, text.length()), Math.min(end, text.length()))
                        .lines()
                        .forEach(this::relay);
                offset = end;
            }
            context.pause().sleep(POLL_INTERVAL);
        }
    }

    private String read() {
        try {
            return Files.readString(file);
        } catch (IOException ended) {
            return "";
        }
    }

    /** A process that resumes the step goes on after the requests that are noted as relayed. */
    private void relay(String request) {
        repeat(request);
        try {
            if (!closed) {
                Files.writeString(relayed, request + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        } catch (IOException endedOrFull) {
            // At worst, the request is repeated.
        }
    }

    private void repeat(String request) {
        Queue<RemoteTasks> left = new ConcurrentLinkedQueue<>(nodes);
        Runnable send = () -> {
            for (RemoteTasks node = left.poll(); node != null; node = left.poll()) {
                node.control(request);
            }
        };
        CompletableFuture.allOf(nodes.stream()
                        .limit(THREADS_MAX)
                        .map(any -> CompletableFuture.runAsync(
                                send, work -> context.threads().newThread(work).start()))
                        .toArray(CompletableFuture[]::new))
                .handle((done, failure) -> true)
                .join();
    }

    @Override
    public void close() {
        closed = true;
    }
}
