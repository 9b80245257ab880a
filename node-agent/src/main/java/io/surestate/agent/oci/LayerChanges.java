package io.surestate.agent.oci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks the paths that one layer created, as opposed to lower layers. To bound memory it records nothing inside
 * directories that the layer created itself. Not thread-safe.
 */
final class LayerChanges {
    private final Path root;
    private final Set<Path> all = new HashSet<>();
    /** Directories in which no lower layer has anything. */
    private final Set<Path> fresh = new HashSet<>();

    LayerChanges(Path root) {
        this.root = root;
    }

    /** Makes a directory and those that it is in, where they are not there. They count as the layer's. */
    void directories(Path directory) throws IOException {
        if (directory.equals(root) || all.contains(directory)) {
            if (RootedPathResolver.isDirectory(directory)) {
                return;
            }
        } else if (isNew(directory) && RootedPathResolver.isDirectory(directory)) {
            return;
        }
        directories(directory.resolve("..").normalize());
        boolean before = RootedPathResolver.isDirectory(directory);
        if (!before) {
            createDirectory(directory);
        }
        add(directory, !before);
    }

    /** For a directory that no entry describes; it must not depend on the agent's umask. */
    static void createDirectory(Path directory) throws IOException {
        Files.createDirectory(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** @param isFresh it is a directory that was not there */
    void add(Path made, boolean isFresh) {
        if (isNew(made.resolve("..").normalize())) {
            return;
        }
        all.add(made);
        if (isFresh) {
            fresh.add(made);
        }
    }

    /** Whether no lower layer has anything in this directory. */
    boolean isNew(Path directory) {
        for (Path step = directory;
                step.startsWith(root);
                step = step.resolve("..").normalize()) {
            if (fresh.contains(step)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the layer made it, or named it. */
    boolean has(Path path) {
        return all.contains(path) || isNew(path.resolve("..").normalize());
    }
}
