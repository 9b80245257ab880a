package io.surestate.cli;

import io.surestate.command.Caller;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;

/**
 * Standard streams that wait even if their descriptor has {@code O_NONBLOCK}, as Node.js leaves its pipes. Java's streams
 * would throw then, whereas a channel says how much it moved. Java cannot poll such a descriptor.
 */
final class BlockingStreams {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(2);
    private static final int PART_BYTES_MAX = 64 << 10;

    private BlockingStreams() {}

    private interface Transfer {
        int run() throws IOException;
    }

    /** Repeats it while it moves nothing. A pending interrupt would close the channel, so it is put off. */
    private static int await(Transfer transfer) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                interrupted |= Thread.interrupted();
                int count = transfer.run();
                if (count != 0) {
                    return count;
                }
                Caller.SELF.sleep(RETRY_INTERVAL);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    static InputStream input(FileDescriptor descriptor) {
        FileChannel channel = new FileInputStream(descriptor).getChannel();
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int from, int count) throws IOException {
                ByteBuffer part = ByteBuffer.wrap(bytes, from, Math.min(count, PART_BYTES_MAX));
                return count == 0 ? 0 : await(() -> channel.read(part));
            }
        };
    }

    static OutputStream output(FileDescriptor descriptor) {
        FileChannel channel = new FileOutputStream(descriptor).getChannel();
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                int written = 0;
                while (written < count) {
                    ByteBuffer part = ByteBuffer.wrap(bytes, from + written, Math.min(count - written, PART_BYTES_MAX));
                    written += await(() -> channel.write(part));
                }
            }
        };
    }
}
