package io.surestate.agent.storage;

import io.surestate.agent.files.MountTable;
import io.surestate.agent.host.ExplainedException;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.daemon.MissingMounts;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The agent's own directory below a path that the operator has named. Others can only pass through it. Thread-safe. */
public final class DiskDirectory {
    private final Path path;

    /** Identifies the file system on which the operator's path lay when the agent started. */
    private final Object fileSystem;

    private volatile String problem = "";

    private DiskDirectory(Path path, Object fileSystem) {
        this.path = path;
        this.fileSystem = fileSystem;
    }

    /** Makes the directory, unless an earlier agent of this data directory has made it. It may block. */
    public static DiskDirectory create(Path parent, String name, Path dataDir) throws IOException {
        MountTable table = MountTable.read();
        MissingMounts mounts = table.missing(dataDir);
        Optional<MissingMounts.Missing> missing = mounts.of(parent);
        if (missing.isPresent()) {
            throw new IOException(missing.get().reason());
        }
        if (table.shareOf(parent).isPresent()) {
            throw new IOException(parent + " is on a shared file system (expected: a local disk)");
        }
        requireDirectory(parent);
        DiskDirectory directory = new DiskDirectory(parent.toRealPath().resolve(name), fileSystemOf(parent));
        directory.make();
        mounts.remember(List.of(parent));
        return directory;
    }

    /** Returns the real path. */
    public Path path() {
        return path;
    }

    /** Returns why the last {@link #restore} failed, or an empty text. */
    public String problem() {
        return problem;
    }

    /** Makes the directory again if somebody has cleaned the disk, but not below the mount point of a disk that is gone. It may block. */
    public synchronized void restore() throws IOException {
        try {
            make();
            problem = "";
        } catch (IOException failed) {
            problem = ExplainedException.explain(failed);
            throw failed;
        }
    }

    private void make() throws IOException {
        Path parent = Objects.requireNonNull(path.getParent());
        requireDirectory(parent);
        if (!fileSystem.equals(fileSystemOf(parent))) {
            throw new IOException(parent
                    + " is on another file system now (expected: the disk that was there when the agent started)");
        }
        try {
            if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                Files.createDirectory(
                        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            if (!isOwn(path)) {
                throw new IOException(
                        path + " was not made by the agent (expected: absent, or a directory of its account)");
            }
            TaskDirectory.letPass(path);
        } catch (AccessDeniedException denied) {
            throw new IOException(
                    parent + " is not writable (expected: a directory that the agent's account can write)", denied);
        }
    }

    /** Returns the agent's directory of this name beside this one, if there is one. It deletes one that is empty. It may block. */
    public Optional<Path> sibling(String name) throws IOException {
        Path sibling = path.resolveSibling(name);
        return isOwn(sibling) && !sibling.toFile().delete() ? Optional.of(sibling) : Optional.empty();
    }

    /** The parent may be open to all, as /tmp is. */
    private static boolean isOwn(Path directory) throws IOException {
        return Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(directory).equals(Files.getOwner(Path.of("/proc/self")));
    }

    private static void requireDirectory(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            throw new IOException(parent + " is no directory (expected: one on a mounted disk)");
        }
    }

    /** Returns a value that is equal for the paths of one file system. */
    public static Object fileSystemOf(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }
}
