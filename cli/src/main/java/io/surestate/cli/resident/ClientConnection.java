package io.surestate.cli.resident;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;

/**
 * Serves one client: starts its command, passes on its frames, and ends the command when the client exits.
 *
 * @param attachedSlots limits the commands that stay attached to a job
 */
record ClientConnection(SocketChannel channel, Semaphore attachedSlots, ClientPool clients) {
    /** Returns when the command has ended. */
    void serve() {
        Frames frames = new Frames(channel);
        try (channel) {
            Frames.Frame first = frames.read();
            if (first.type() != Frames.REQUEST) {
                return;
            }
            ClientStreams streams = new ClientStreams(frames);
            CommandThreads threads = new CommandThreads();
            RemoteCaller caller =
                    new RemoteCaller(ClientRequest.parse(first.payload()), streams, threads, attachedSlots, clients);
            Thread command = threads.newThread(() -> closeAfter(() -> {
                OptionalInt code = caller.run();
                threads.awaitHooks();
                if (code.isPresent()) {
                    frames.write(Frames.EXIT, Integer.toString(code.getAsInt()).getBytes(StandardCharsets.US_ASCII));
                }
            }));
            command.start();
            try {
                relay(frames, streams, threads);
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
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private void closeAfter(Work work) {
        try (channel) {
            work.run();
        } catch (IOException | InterruptedException clientGone) {
            // Nobody waits for the result.
        }
    }

    private void relay(Frames frames, ClientStreams streams, CommandThreads threads) throws IOException {
        try {
            while (true) {
                Frames.Frame frame = frames.read();
                switch (frame.type()) {
                    case Frames.PING -> frames.write(Frames.PING);
                    case Frames.SIGNAL ->
                        threads.newThread(() -> closeAfter(threads::runHooks)).start();
                    default -> streams.answer(frame);
                }
            }
        } finally {
            streams.disconnect();
        }
    }
}
