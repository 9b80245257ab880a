package io.surestate.agent.storage;

import io.surestate.agent.files.MountTable;
import io.surestate.agent.launch.TaskDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/**
 * The agent's own directory below a path that the operator has named. Others can only pass through it. Every call may block.
 *
 * @param path is its real path
 * @param fileSystem identifies the file system on which the operator's path lay when the directory was made
 */
public record DiskDirectory(Path path, Object fileSystem) {
    /** Makes the directory, unless an earlier agent has made it. */
    public static DiskDirectory create(Path parent, String name) throws IOException {
        if (MountTable.read().shareOf(parent).isPresent()) {
            throw new IOException(parent + " is on a shared file system (expected: a local disk)");
        }
        if (!Files.isDirectory(parent)) {
            throw new IOException(parent + " is no directory (expected: one on a mounted disk)");
        }
        Path own = parent.toRealPath().resolve(name);
        try {
            if (!Files.exists(own, LinkOption.NOFOLLOW_LINKS)) {
                Files.createDirectory(
                        own, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            // The parent may be open to all, as /tmp is.
            if (!Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(own).equals(Files.getOwner(Path.of("/proc/self")))) {
                throw new IOException(
                        own + " was not made by the agent (expected: absent, or a directory of its account)");
            }
            TaskDirectory.letPass(own);
        } catch (AccessDeniedException denied) {
            throw new IOException(
                    parent + " is not writable (expected: a directory that the agent's account can write)", denied);
        }
        return new DiskDirectory(own, fileSystemOf(parent));
    }

    /** Makes the directory again if somebody has cleaned the disk, but not below the mount point of a disk that is gone. */
    public synchronized void restore() throws IOException {
        Path parent = Objects.requireNonNull(path.getParent());
        if (Files.isDirectory(parent) && !fileSystem.equals(fileSystemOf(parent))) {
            throw new IOException(parent
                    + " is on another file system now (expected: the disk that was there when the agent started)");
        }
        var unused = create(parent, String.valueOf(path.getFileName()));
    }

    /** Returns a value that is equal for the paths of one file system. */
    public static Object fileSystemOf(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }
}
