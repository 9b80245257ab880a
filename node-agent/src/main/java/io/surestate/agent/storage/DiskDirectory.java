package io.surestate.agent.storage;

import io.surestate.agent.files.MountTable;
import io.surestate.agent.launch.TaskDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Makes the agent's own directory below a path that the operator has named. Stateless; may block. */
public final class DiskDirectory {
    private DiskDirectory() {}

    /** Returns the real path of the directory, which others can only pass through. */
    public static Path create(Path parent, String name) throws IOException {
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
        return own;
    }
}
