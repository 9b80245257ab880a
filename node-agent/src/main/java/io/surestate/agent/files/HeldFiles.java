package io.surestate.agent.files;

import io.surestate.agent.host.Account;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads a tree with an account's rights, in a helper process of its own. It holds one file open for each depth, so what the caller has
 * checked of a file stays true although its owner may rename it. Only {@link #kill} is thread-safe, and any other call may never return.
 */
public final class HeldFiles implements AutoCloseable {
    private static final int NAMES_PER_CALL = 64;

    private final FileHelper helper;
    private final String ids;

    /**
     * Describes a file or directory that is open until another one is opened at its depth.
     *
     * @param path is the one by which the caller has come to it
     * @param handle is its path for the helper
     * @param real is its path without links
     */
    public record Held(String path, int depth, String handle, String real, FileAccess.Attributes attributes) {}

    /** Takes the path of {@code launcher.pl}, and no account for the agent's own rights. */
    public HeldFiles(Path launcher, Optional<Account> account) throws IOException {
        this.helper = new FileHelper(launcher, Map.of());
        this.ids = account.map(Account::ids).orElse("");
    }

    /** Opens the top of a tree, and follows links. */
    public Held open(String path) throws IOException {
        return open(path, path, 0);
    }

    /** Opens an entry of a directory, and follows links. */
    public Held open(Held directory, String name) throws IOException {
        try {
            return open(directory.path() + "/" + name, directory.handle() + "/" + name, directory.depth() + 1);
        } catch (IOException failed) {
            throw String.valueOf(failed.getMessage()).endsWith(": No such file or directory")
                    ? new IOException(
                            failed.getMessage()
                                    + " (expected: no link that leads nowhere, and no file removed meanwhile)",
                            failed)
                    : failed;
        }
    }

    private Held open(String path, String place, int depth) throws IOException {
        String handle = text(path, "hold", place, depth);
        String stat = text(path, "attributes", handle, 1);
        String identity = stat.split(" ", 4)[3];
        String real = text(path, "read-link", handle);
        // A link into /proc can lead to the mounts of another process, where the same path means another file.
        if (!text(path, "attributes", real, 0).endsWith(" " + identity)) {
            throw new IOException(
                    path + ": replaced, or among the mounts of another process (expected: a file of the node)");
        }
        return new Held(path, depth, handle, real, UserFiles.attributesOf(stat));
    }

    /** Returns further names of a directory, and none after the last. The dot needs the right to enter it. */
    public List<String> nextNames(Held directory) throws IOException {
        return UserFiles.names(
                        text(directory.path(), "list", directory.handle() + "/.", NAMES_PER_CALL, directory.depth()))
                .toList();
    }

    /** Passes on at most so many bytes of a file, without holding them in the agent's small heap. */
    public void read(Held file, long offset, int length, OutputStream target) throws IOException {
        call(file.path(), target, "read", file.handle(), offset, length);
    }

    private String text(String path, String operation, String place, long... arguments) throws IOException {
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        call(path, result, operation, place, arguments);
        return result.toString(StandardCharsets.UTF_8);
    }

    /** A failure names the caller's path instead of the handle. */
    private void call(String path, OutputStream result, String operation, String place, long... arguments)
            throws IOException {
        FileHelper.Reply reply = helper.call(
                Stream.concat(
                                Stream.of(ids, operation, place),
                                LongStream.of(arguments).mapToObj(Long::toString))
                        .toList(),
                result);
        try {
            var _ = reply.result();
        } catch (IOException failed) {
            throw new IOException(
                    path + ": " + String.valueOf(failed.getMessage()).replaceFirst("(?s).*: ", ""), failed);
        }
    }

    /** Ends the call that is under way, and all later ones. */
    public void kill() {
        helper.kill();
    }

    @Override
    public void close() {
        helper.close();
    }
}
