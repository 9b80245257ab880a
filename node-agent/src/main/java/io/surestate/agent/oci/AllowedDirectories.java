package io.surestate.agent.oci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * An allowlist of host directories that tasks may use. Immutable.
 *
 * @param roots absolute
 */
public record AllowedDirectories(List<Path> roots) {
    public AllowedDirectories {
        roots = List.copyOf(roots);
    }

    /** Whether a path lies in one of them, its symbolic links followed already: a link is no way around. */
    public boolean hold(Path real) throws IOException {
        for (Path root : roots) {
            if (real.startsWith(Files.exists(root) ? root.toRealPath() : root)) {
                return true;
            }
        }
        return false;
    }

    /** For display. */
    @Override
    public String toString() {
        return roots.toString();
    }
}
