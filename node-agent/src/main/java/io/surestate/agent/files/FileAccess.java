package io.surestate.agent.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads files with somebody's rights. Only a path that does not exist counts as absent: one that may not be seen gives an
 * {@link java.nio.file.AccessDeniedException}.
 */
public interface FileAccess {
    /** Returns files that are read in this process, which is only for the agent's own. */
    static FileAccess local() {
        return new LocalFiles();
    }

    /** Holds a part of the result of stat(2). */
    record Attributes(int mode, long size, long modifiedSeconds) {
        private static final int TYPE = 0170000;

        public boolean isDirectory() {
            return (mode & TYPE) == 0040000;
        }

        public boolean isRegularFile() {
            return (mode & TYPE) == 0100000;
        }

        public boolean isSymbolicLink() {
            return (mode & TYPE) == 0120000;
        }

        /** Returns whether anybody may run it. */
        public boolean isExecutable() {
            return isRegularFile() && (mode & 0111) != 0;
        }
    }

    /** Returns nothing if the path is absent. */
    Optional<Attributes> attributes(Path path, LinkOption... options) throws IOException;

    /** Returns at most so many names of a directory, in any order. */
    List<String> list(Path directory, int limit) throws IOException;

    String readLink(Path link) throws IOException;

    /** Resolves all links in a path that exists. */
    Path realPath(Path path) throws IOException;

    InputStream open(Path file) throws IOException;

    default boolean exists(Path path, LinkOption... options) throws IOException {
        return attributes(path, options).isPresent();
    }

    default boolean isDirectory(Path path, LinkOption... options) throws IOException {
        return attributes(path, options).filter(Attributes::isDirectory).isPresent();
    }

    default boolean isSymbolicLink(Path path) throws IOException {
        return attributes(path, LinkOption.NOFOLLOW_LINKS)
                .filter(Attributes::isSymbolicLink)
                .isPresent();
    }

    /** Resolves links as far as the path exists and may be seen. */
    default Path resolve(Path path) throws IOException {
        Path parent = path.getParent();
        if (parent == null) {
            return path;
        }
        Path known = isVisible(path)
                ? path
                : resolve(parent).resolve(path.getFileName()).normalize();
        return isVisible(known) ? realPath(known) : known;
    }

    /** Returns whether the path exists and may be seen. */
    default boolean isVisible(Path path) throws IOException {
        try {
            return exists(path);
        } catch (AccessDeniedException closed) {
            return false;
        }
    }
}
