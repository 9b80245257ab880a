package io.surestate.cli.resident;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The standard streams of a client's command, and whether it can still start over elsewhere: it can until it changes
 * something, or uses a stream while it is attached. Thread-safe.
 */
final class CommandState {
    /** Where an abandoned command starts over. */
    enum Elsewhere {
        USERS_PROCESS,
        OWN_PROCESS
    }

    private final ClientStreams streams;
    private final AtomicBoolean abandoned = new AtomicBoolean();
    private volatile boolean attachable;
    private volatile boolean attached;
    private volatile boolean changes;
    private volatile boolean streamed;

    CommandState(ClientStreams streams) {
        this.streams = streams;
    }

    boolean canStartOver() {
        return !changes && !streamed;
    }

    boolean isAbandoned() {
        return abandoned.get();
    }

    /** Tells the client, which then hangs up, and returns what to throw. */
    IllegalStateException abandon(Elsewhere where) {
        if (!abandoned.getAndSet(true)) {
            try {
                streams.tell(
                        Frames.DECLINE,
                        (where == Elsewhere.USERS_PROCESS ? "user" : "").getBytes(StandardCharsets.US_ASCII));
            } catch (IOException clientGone) {
                // Nobody needs to know.
            }
        }
        return new IllegalStateException("the command starts over in another process");
    }

    /** Takes effect at the next call or input, so that the warnings of a command that is abandoned first appear once. */
    void attach() {
        attachable = true;
    }

    boolean isAttachable() {
        return attachable;
    }

    /** Throws unless the call may be made. */
    void beforeCall(boolean changing) {
        proceed();
        if (changing && !changes) {
            try {
                streams.ask(Frames.COMMIT);
            } catch (IOException clientGone) {
                throw abandon(Elsewhere.OWN_PROCESS);
            }
            changes = true;
        }
    }

    private synchronized void proceed() {
        if (abandoned.get()) {
            throw abandon(Elsewhere.OWN_PROCESS);
        }
        if (attachable && !attached) {
            try {
                streams.tell(Frames.ATTACH);
            } catch (IOException clientGone) {
                throw abandon(Elsewhere.OWN_PROCESS);
            }
            attached = true;
        }
    }

    InputStream input() {
        return new InputStream() {
            private ByteBuffer received = ByteBuffer.allocate(0);

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int from, int count) throws IOException {
                if (count > 0 && !received.hasRemaining()) {
                    proceed();
                    streamed = attached;
                    received = streams.read();
                    if (!received.hasRemaining()) {
                        return -1;
                    }
                }
                int length = Math.min(count, received.remaining());
                received.get(bytes, from, length);
                return length;
            }
        };
    }

    OutputStream output(char type) {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                send(type, Arrays.copyOfRange(bytes, from, from + count));
            }
        };
    }

    private void send(char type, byte[] bytes) throws IOException {
        synchronized (this) {
            if (abandoned.get()) {
                return;
            }
            if (!attached) {
                streams.tell(type, bytes);
                return;
            }
        }
        streamed = true;
        streams.ask(type, bytes);
    }
}
