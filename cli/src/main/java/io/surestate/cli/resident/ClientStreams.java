package io.surestate.cli.resident;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CancellationException;

/** Requests to the client that it answers: at most one commit or output, and one read of its input, at a time. Thread-safe. */
final class ClientStreams {
    private final Frames frames;
    private final Queue<Frames.Frame> acknowledgements = new ArrayDeque<>();
    private final Queue<Frames.Frame> input = new ArrayDeque<>();
    private final Object sending = new Object();
    private boolean disconnected;

    ClientStreams(Frames frames) {
        this.frames = frames;
    }

    /** Throws the error of the client's write. */
    void send(char type, byte... payload) throws IOException {
        synchronized (sending) {
            frames.write(type, payload);
            ByteBuffer error = take(acknowledgements).payload();
            if (error.hasRemaining()) {
                throw failure(error);
            }
        }
    }

    /** The next bytes of the client's standard input; none at its end. */
    ByteBuffer read() throws IOException {
        Frames.Frame answer;
        try {
            frames.write(Frames.INPUT);
            answer = take(input);
        } catch (IOException clientGone) {
            throw new CancellationException("the client is gone");
        }
        if (answer.type() == Frames.INPUT_ERROR) {
            throw failure(answer.payload());
        }
        return answer.payload();
    }

    private static IOException failure(ByteBuffer message) {
        return new IOException(StandardCharsets.UTF_8.decode(message).toString());
    }

    private synchronized Frames.Frame take(Queue<Frames.Frame> answers) throws IOException {
        try {
            while (answers.isEmpty()) {
                if (disconnected) {
                    throw new IOException("the client is gone");
                }
                wait();
            }
            return answers.remove();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException(stopped);
        }
    }

    synchronized void answer(Frames.Frame frame) {
        (frame.type() == Frames.ACKNOWLEDGE ? acknowledgements : input).add(frame);
        notifyAll();
    }

    synchronized void disconnect() {
        disconnected = true;
        notifyAll();
    }
}
