package io.surestate.testkit.tray;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes files below a directory, and creates their parents. */
record FileTree(Path root) {
    void write(String file, Object content) throws IOException {
        Files.writeString(withParents(file), content + "\n");
    }

    /** Writes a plain file in place of a device file that every account may open. */
    void device(String file) throws IOException {
        write(file, "");
        Files.setPosixFilePermissions(root.resolve(file), PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    /** Writes a directory in place of a file that exists and cannot be read, even by root. */
    void unreadable(String file) throws IOException {
        Files.createDirectories(root.resolve(file));
    }

    /** The link is relative, so it holds wherever the tree is mounted. */
    void link(String file, String target) throws IOException {
        Path link = withParents(file);
        Files.createSymbolicLink(link, link.resolveSibling("").relativize(root.resolve(target)));
    }

    Path withParents(String file) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.resolveSibling(""));
        return path;
    }
}
