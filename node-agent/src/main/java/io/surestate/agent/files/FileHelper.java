package io.surestate.agent.files;

import io.surestate.agent.host.Tools;
import java.io.IOException;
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
        process.getOutputStream()
                .write((fields.size() + "\0" + String.join("\0", fields) + "\0").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        int errno = number();
        int length = number();
        byte[] content = process.getInputStream().readNBytes(length);
        if (content.length < length) {
            throw ended();
        }
        return new Reply(errno, content);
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
