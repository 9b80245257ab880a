package io.surestate.agent.secret;

import com.google.protobuf.ByteString;
import io.surestate.agent.host.Accounts;
import io.surestate.api.Names;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.SecretRef;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One task's directory on a tmpfs. Stateless. */
public final class SecretDirectory {
    /** Names {@link #files} to the task. */
    public static final String VARIABLE = "SURESTATE_SECRETS_DIR";

    private final Path path;

    /** A file on the node, and the reference whose value it holds. */
    public record Written(SecretRef reference, Path file) {}

    SecretDirectory(Path path) {
        this.path = path;
    }

    /** Makes a directory that only the agent's account can enter. */
    public Path privateDirectory() throws IOException {
        return make(path.resolve("private"), "rwx------");
    }

    /** Holds the files of one container that have relative paths. */
    public Path files(String container) {
        return path.resolve("files-" + container);
    }

    /**
     * Writes the files among these references, readable by one account. A relative path leads into {@link #files}. The file of
     * an absolute path lies elsewhere, for the caller to mount. Optional values that are missing are left out.
     *
     * @param container a plain name that differs for each call for this task, such as {@code main}
     */
    public List<Written> write(DesiredTask task, List<SecretRef> references, String container, Accounts.Numbers account)
            throws IOException {
        Path files = make(files(container), "rwxr-x---");
        Files.setAttribute(files, "unix:gid", account.gid());
        List<Written> written = new ArrayList<>();
        for (SecretRef reference : references) {
            Optional<ByteString> value =
                    reference.getPath().isEmpty() ? Optional.empty() : TaskSecrets.value(task, reference);
            if (value.isPresent()) {
                Path file = reference.getPath().startsWith("/")
                        ? path.resolve("mount-" + container + "." + written.size())
                        : makeParents(files, reference.getPath());
                create(file, value.get());
                Files.setAttribute(file, "unix:uid", account.uid());
                written.add(new Written(reference, file));
            }
        }
        return written;
    }

    /** Writes variables for the launcher, each as {@code NAME=VALUE} and a NUL, and returns the file. */
    public Path writeVariables(Map<String, String> variables) throws IOException {
        StringBuilder text = new StringBuilder();
        variables.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\0'));
        Path file = privateDirectory().resolve("variables");
        create(file, ByteString.copyFromUtf8(text.toString()));
        return file;
    }

    private static Path makeParents(Path files, String relative) throws IOException {
        Path file = files.resolve(relative).normalize();
        if (!file.startsWith(files) || file.equals(files)) {
            throw new IOException(Names.message("secrets.path", relative, "a file below $" + VARIABLE));
        }
        for (int depth = files.getNameCount() + 1; depth < file.getNameCount(); depth++) {
            make(Path.of("/").resolve(file.subpath(0, depth)), "rwxr-xr-x");
        }
        return file;
    }

    private static void create(Path file, ByteString content) throws IOException {
        // An abandoned start may have left it.
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(file, content.toByteArray());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
    }

    /** Leaves one that is there as it is. */
    static Path make(Path directory, String mode) throws IOException {
        Set<PosixFilePermission> permissions = PosixFilePermissions.fromString(mode);
        try {
            Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(permissions));
        } catch (FileAlreadyExistsException there) {
            return directory;
        }
        // Whatever the umask.
        return Files.setPosixFilePermissions(directory, permissions);
    }
}
