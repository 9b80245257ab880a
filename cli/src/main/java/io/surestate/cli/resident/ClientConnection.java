package io.surestate.cli.resident;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;

/** Serves one client: starts its command, passes on its frames, and ends the command when the client exits. */
final class ClientConnection {
    private final SocketChannel channel;
    private final Frames frames;
    private final ClientStreams streams;
    private final CommandThreads threads = new CommandThreads();
    private volatile boolean completed;

    ClientConnection(SocketChannel channel) {
        this.channel = channel;
        this.frames = new Frames(channel);
        this.streams = new ClientStreams(frames);
    }

    /** Returns when the command has ended; true if it ran to its end here. */
    boolean serve(Host host, Slot slot) {
        try (channel) {
            channel.configureBlocking(true);
            Frames.Frame first = streams.greet(host.greetingBytes());
            boolean step = first.type() == Frames.STEP_REQUEST;
            if ((first.type() != Frames.REQUEST && !step)
                    || !slot.take(first.payload().remaining())) {
                return false;
            }
            RemoteCaller caller =
                    new RemoteCaller(ClientRequest.parse(first.payload(), step), streams, threads, host, slot);
            Thread command = threads.newThread(() -> closeAfter(() -> run(caller)));
            command.start();
            try {
                relay();
            } finally {
                threads.runHooks();
                threads.stop();
                command.join();
            }
        } catch (IOException closed) {
            // By either side. A client that has no exit code yet decides what follows.
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return completed;
    }

    private void run(RemoteCaller caller) throws IOException, InterruptedException {
        OptionalInt code = caller.run();
        threads.awaitHooks();
        if (code.isPresent()) {
            completed = true;
            streams.tell(Frames.EXIT, Integer.toString(code.getAsInt()).getBytes(StandardCharsets.US_ASCII));
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private void closeAfter(Work work) {
        try (channel) {
            work.run();
        } catch (IOException | InterruptedException clientGone) {
            // Nobody waits for the result.
        } catch (OutOfMemoryError | StackOverflowError tooLarge) {
            // Only this command ends, and starts over in a JVM of its own.
        }
    }

    private void relay() throws IOException {
        boolean signalled = false;
        try {
            while (true) {
                Frames.Frame frame = frames.read();
                if (frame.type() == Frames.PING) {
                    streams.tell(Frames.PING);
                } else if (frame.type() == Frames.TRAP) {
                    threads.signal(
                            StandardCharsets.US_ASCII.decode(frame.payload()).toString());
                } else if (frame.type() == Frames.CHILD_EXIT && frame.payload().hasRemaining()) {
                    streams.childExit()
                            .complete(Byte.toUnsignedInt(frame.payload().get()));
                } else if (frame.type() != Frames.SIGNAL) {
                    streams.answer(frame);
                } else if (!signalled) {
                    signalled = true;
                    threads.newThread(() -> closeAfter(threads::runHooks)).start();
                }
            }
        } finally {
            streams.disconnect();
        }
    }

    boolean waitsForClient() {
        return streams.waitsForClient();
    }

    /** Sends a frame to a client whose turn has not come, unless that would block. */
    void notice(char type) {
        try {
            channel.configureBlocking(false);
            channel.write(Frames.encode(type));
        } catch (IOException clientGone) {
            close();
        }
    }

    /** Any thread. */
    void close() {
        try {
            channel.close();
        } catch (IOException harmless) {
            // The descriptor is released anyway.
        }
    }
}
