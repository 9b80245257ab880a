package io.surestate.cli.resident;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Frames to a client, and its answers: at most one question, and one read of its input, at a time. Thread-safe. */
final class ClientStreams {
    private static final String NO_SUCH_FILE = "2";
    private static final String ACCESS_DENIED = "13";

    private final Frames frames;
    private final Queue<Frames.Frame> answers = new ArrayDeque<>();
    private final Queue<Frames.Frame> input = new ArrayDeque<>();
    private final Object asking = new Object();
    private final AtomicInteger waiting = new AtomicInteger();
    private final CompletableFuture<Integer> childExit = new CompletableFuture<>();
    private boolean disconnected;

    ClientStreams(Frames frames) {
        this.frames = frames;
    }

    private interface Exchange<T> {
        T run() throws IOException;
    }

    private <T> T waitFor(Exchange<T> exchange) throws IOException {
        waiting.incrementAndGet();
        try {
            return exchange.run();
        } finally {
            waiting.decrementAndGet();
        }
    }

    /** Whether it is the client that holds up the command. */
    boolean waitsForClient() {
        return waiting.get() > 0;
    }

    /** Sends a greeting, and returns the first frame of the client. */
    Frames.Frame greet(byte[] greeting) throws IOException {
        return waitFor(() -> {
            frames.write(Frames.HELLO, greeting);
            return frames.read();
        });
    }

    /** Sends a frame that has no answer. */
    void tell(char type, byte... payload) throws IOException {
        waitFor(() -> {
            frames.write(type, payload);
            return true;
        });
    }

    /** Returns the client's answer, or throws its error. */
    byte[] ask(char type, byte... payload) throws IOException {
        synchronized (asking) {
            return result(waitFor(() -> {
                        frames.write(type, payload);
                        return take(answers);
                    }))
                    .array();
        }
    }

    /** The next bytes of the client's standard input; none at its end. */
    ByteBuffer read() throws IOException {
        Frames.Frame answer;
        try {
            answer = waitFor(() -> {
                frames.write(Frames.INPUT);
                return take(input);
            });
        } catch (IOException clientGone) {
            throw new CancellationException("the client is gone");
        }
        return result(answer);
    }

    private static ByteBuffer result(Frames.Frame answer) throws IOException {
        if (answer.type() == Frames.ANSWER || answer.type() == Frames.INPUT) {
            return answer.payload();
        }
        String[] error =
                StandardCharsets.UTF_8.decode(answer.payload()).toString().split(" ", 2);
        String text = error[error.length - 1];
        throw switch (error[0]) {
            case NO_SUCH_FILE -> new NoSuchFileException(text);
            case ACCESS_DENIED -> new AccessDeniedException(text);
            default -> new IOException(text);
        };
    }

    private synchronized Frames.Frame take(Queue<Frames.Frame> received) throws IOException {
        try {
            while (received.isEmpty()) {
                if (disconnected) {
                    throw new IOException("the client is gone");
                }
                wait();
            }
            return received.remove();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException(stopped);
        }
    }

    /** Throws if the client sends more than it was asked for. */
    synchronized void answer(Frames.Frame frame) throws IOException {
        Queue<Frames.Frame> received =
                frame.type() == Frames.ANSWER || frame.type() == Frames.FAILURE ? answers : input;
        if (!received.isEmpty()) {
            throw new IOException("an answer without a question");
        }
        received.add(frame);
        notifyAll();
    }

    /** Completes with the exit code of the client's child, or fails when the client is gone. */
    CompletableFuture<Integer> childExit() {
        return childExit;
    }

    void disconnect() {
        synchronized (this) {
            disconnected = true;
            notifyAll();
        }
        childExit.cancel(false);
    }
}
