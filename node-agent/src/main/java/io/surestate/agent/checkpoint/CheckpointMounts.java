package io.surestate.agent.checkpoint;

import io.surestate.agent.files.FileAccess;
import io.surestate.agent.host.MountCleanup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/**
 * Detects a checkpoint directory whose file system is not mounted. Thread-safe; may block with that file system.
 *
 * @param fstab what should be mounted
 * @param mounts what is mounted, in the same format
 * @param dataDir the agent's; remembers the mount points on which checkpoint directories were seen
 */
public record CheckpointMounts(Path fstab, Path mounts, Path dataDir, FileAccess files) {
    private static final Path ROOT = Path.of("/");

    /** With this machine's mount tables. */
    public static CheckpointMounts of(Path dataDir, FileAccess files) {
        return new CheckpointMounts(
                Path.of("/etc/fstab"),
                Path.of("/proc/self/mounts"),
                dataDir.toAbsolutePath().normalize(),
                files);
    }

    /** Why the directory must not be used; empty = it may be. */
    public String problem(Path directory) {
        try {
            return directory.startsWith(dataDir) ? "" : inspect(directory);
        } catch (AccessDeniedException closed) {
            // Something is mounted there, and it may be open to the account that will use it.
            return "";
        } catch (NotDirectoryException e) {
            return e.getFile() + " is not a directory";
        } catch (IOException e) {
            return directory + " cannot be checked: " + e.getMessage();
        }
    }

    private String inspect(Path directory) throws IOException {
        Path existing = directory;
        while (!files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        // Before the table is read: entering a directory triggers an automount.
        boolean empty = isEmpty(existing);
        Path real = files.realPath(existing).resolve(existing.relativize(directory));
        List<Path> mounted = mountPointsAbove(real, mounts);
        Path seen = dataDir.resolve("checkpoint-mounts");
        for (Path table : List.of(fstab, seen)) {
            for (Path point : mountPointsAbove(real, table)) {
                if (!mounted.contains(point)) {
                    return point + " is not mounted (expected: mounted, as listed in " + table + ")";
                }
            }
        }
        if (mounted.isEmpty() && !existing.equals(directory) && (empty || existing.equals(ROOT))) {
            return directory
                    + " does not exist (expected: its file system mounted, or the directory created if it is meant to be local)";
        }
        remember(real, seen);
        return "";
    }

    private void remember(Path directory, Path seen) throws IOException {
        List<Path> known = mountPointsAbove(directory, seen);
        for (String field : mountPointFields(mounts)) {
            Path point = Path.of(MountCleanup.plain(field));
            if (directory.startsWith(point) && !known.contains(point)) {
                Files.writeString(
                        seen,
                        "none " + field + " auto\n",
                        StandardCharsets.ISO_8859_1,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND,
                        StandardOpenOption.SYNC);
            }
        }
    }

    private boolean isEmpty(Path directory) throws IOException {
        try {
            return files.list(directory, 1).isEmpty();
        } catch (AccessDeniedException searchOnly) {
            return false;
        }
    }

    private static List<Path> mountPointsAbove(Path directory, Path table) throws IOException {
        return mountPointFields(table).stream()
                .map(field -> Path.of(MountCleanup.plain(field)))
                .filter(directory::startsWith)
                .toList();
    }

    /** Lines are "source mount-point type ...". Omits the root, and automount triggers, which hold no files. */
    private static List<String> mountPointFields(Path table) throws IOException {
        if (!Files.exists(table)) {
            return List.of();
        }
        return Files.readAllLines(table, StandardCharsets.ISO_8859_1).stream()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(fields -> fields.length > 2
                        && !fields[0].startsWith("#")
                        && !fields[1].equals("/")
                        && !fields[2].equals("autofs"))
                .map(fields -> fields[1])
                .distinct()
                .toList();
    }
}
