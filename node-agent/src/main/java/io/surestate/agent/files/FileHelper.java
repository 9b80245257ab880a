package io.surestate.agent.files;

import io.surestate.agent.host.Tools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One process of {@code Launcher/UserFiles.pm}, which makes one call at a time. Only {@link #kill} is thread-safe. */
final class FileHelper implements AutoCloseable {
    private static final int ENOENT = 2;
    private static final int EACCES = 13;
    private static final int ENOTDIR = 20;
    private static final int ELOOP = 40;
    private static final int PART_BYTES = 64 << 10;

    private final Process process;

    /** The reply to a call, whose content is a message unless the errno is 0. */
    static final class Reply {
        private final int errno;
        private final byte[] content;

        private Reply(int errno, byte[] content) {
            this.errno = errno;
            this.content = content;
        }

        /** Returns the result of one system call on this path, or throws what the JDK would. */
        byte[] resultFor(Path path) throws IOException {
            return switch (errno) {
                case ENOENT -> throw new NoSuchFileException(path.toString(), null, "No such file or directory");
                case ELOOP -> throw new NoSuchFileException(path.toString(), null, "Too many levels of symbolic links");
                case EACCES -> throw new AccessDeniedException(path.toString(), null, "Permission denied");
                case ENOTDIR -> throw new NotDirectoryException(path.toString());
                default -> result();
            };
        }

        /** Returns the result, or throws with the helper's message. */
        byte[] result() throws IOException {
            if (errno != 0) {
                throw new IOException(new String(content, StandardCharsets.UTF_8).strip());
            }
            return content;
        }
    }

    FileHelper(Path launcher, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Tools.path("perl").map(Path::toString).orElse("perl"),
                        launcher.toAbsolutePath().toString(),
                        "files")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().putAll(variables);
        process = builder.start();
    }

    /** Waits as long as the file system takes. It throws only if the process has failed. */
    Reply call(List<String> fields) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        Reply failure = call(fields, content);
        return failure.errno == 0 ? new Reply(0, content.toByteArray()) : failure;
    }

    /** Makes the same call, but passes a result on in small parts, so that the reply has only a failure. */
    Reply call(List<String> fields, OutputStream result) throws IOException {
        process.getOutputStream()
                .write((fields.size() + "\0" + String.join("\0", fields) + "\0").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        int errno = number();
        int length = number();
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        byte[] part = new byte[Math.min(length, PART_BYTES)];
        for (int left = length; left > 0; ) {
            int count = process.getInputStream().read(part, 0, Math.min(left, part.length));
            if (count < 0) {
                throw ended();
            }
            (errno == 0 ? result : message).write(part, 0, count);
            left -= count;
        }
        return new Reply(errno, message.toByteArray());
    }

    private int number() throws IOException {
        int number = 0;
        int next = process.getInputStream().read();
        for (; Character.isDigit(next); next = process.getInputStream().read()) {
            number = 10 * number + next - '0';
        }
        if (next < 0) {
            throw ended();
        }
        return number;
    }

    private static IOException ended() {
        return new IOException("the agent's helper for files was killed");
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Ends the call that is under way. It leaves the streams to the thread that uses them. */
    void kill() {
        process.toHandle().destroyForcibly();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
