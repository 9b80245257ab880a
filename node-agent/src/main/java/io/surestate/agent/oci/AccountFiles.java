package io.surestate.agent.oci;

import io.surestate.agent.files.FileAccess;
import io.surestate.agent.host.Accounts;
import io.surestate.api.v1.Mount;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Gives a task's account a name in its container. Programs that look up their user, as PyTorch does, fail without one. */
public final class AccountFiles {
    private static final int BYTES_MAX = 1 << 20;

    private AccountFiles() {}

    /**
     * Copies the image's {@code passwd} and {@code group} with one more line, unless they have the id.
     *
     * @param directory gets the copies
     * @param group the name of the primary group
     * @return their mounts
     */
    public static List<Mount> write(
            Path image,
            FileAccess asAccount,
            Path directory,
            String name,
            String group,
            Accounts.Numbers ids,
            String home)
            throws IOException {
        List<Mount> mounts = new ArrayList<>();
        String entry = ids.uid() + ":" + ids.gid() + "::" + home.replaceAll("[:\n]", "_") + ":/bin/sh";
        extend(image, asAccount, directory.resolve("passwd"), name, ids.uid(), entry)
                .ifPresent(mounts::add);
        extend(image, asAccount, directory.resolve("group"), group, ids.gid(), ids.gid() + ":")
                .ifPresent(mounts::add);
        return mounts;
    }

    private static Optional<Mount> extend(Path image, FileAccess asAccount, Path copy, String name, int id, String rest)
            throws IOException {
        Path file = Objects.requireNonNull(copy.getFileName());
        List<String> lines =
                new ArrayList<>(read(image, file, asAccount).lines().toList());
        if (lines.stream().anyMatch(line -> line.matches("[^:]*:[^:]*:" + id + ":.*"))) {
            return Optional.empty();
        }
        // An entry of the image with this name would hide the new one.
        lines.removeIf(line -> line.startsWith(name + ":"));
        lines.add(name + ":x:" + rest + "\n");
        Files.writeString(copy, String.join("\n", lines), StandardCharsets.UTF_8);
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
        return Optional.of(Mount.newBuilder()
                .setSource(copy.toString())
                .setTarget("/etc/" + file)
                .setReadOnly(true)
                .build());
    }

    /** Follows no link: the agent is root, and the image is its user's. Empty if there is no such regular file. */
    private static String read(Path image, Path file, FileAccess asAccount) throws IOException {
        try (DirectoryStream<Path> root = Files.newDirectoryStream(image);
                SecureDirectoryStream<Path> etc = ((SecureDirectoryStream<Path>) root)
                        .newDirectoryStream(directory(image), LinkOption.NOFOLLOW_LINKS)) {
            if (!etc.getFileAttributeView(file, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .readAttributes()
                    .isRegularFile()) {
                return "";
            }
            try (InputStream in = Channels.newInputStream(
                    etc.newByteChannel(file, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)))) {
                return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
            }
        } catch (AccessDeniedException squashed) {
            return readAsAccount(image.resolve("etc"), file, asAccount);
        } catch (FileSystemException absent) {
            return "";
        }
    }

    private static String readAsAccount(Path etc, Path name, FileAccess files) throws IOException {
        Path file = etc.resolve(name);
        if (!files.isDirectory(etc, LinkOption.NOFOLLOW_LINKS)
                || files.attributes(file, LinkOption.NOFOLLOW_LINKS)
                        .filter(FileAccess.Attributes::isRegularFile)
                        .isEmpty()) {
            return "";
        }
        try (InputStream in = files.open(file)) {
            return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    /** Opening a pipe of that name would block. */
    private static Path directory(Path image) throws NotDirectoryException {
        if (!RootedPathResolver.isDirectory(image.resolve("etc"))) {
            throw new NotDirectoryException("etc");
        }
        return Path.of("etc");
    }
}
