package io.surestate.agent.oci;

import io.surestate.agent.files.FileAccess;
import io.surestate.agent.files.MountTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
    public boolean hold(Path real, FileAccess files) throws IOException {
        MountTable mounts = MountTable.read();
        List<Path> onShares = new ArrayList<>();
        // The roots on shared file systems are asked last, since one that hangs must not hold up a task that needs
        // another.
        for (Path root : roots) {
            Optional<Path> shared = mounts.shareOf(root).map(MountTable.Share::resolved);
            shared.ifPresent(onShares::add);
            if (real.startsWith(
                    shared.isPresent() ? shared.get() : FileAccess.local().resolve(root))) {
                return true;
            }
        }
        for (Path root : onShares) {
            if (real.startsWith(files.resolve(root))) {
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
