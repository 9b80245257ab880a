package io.surestate.cli.setup;

import io.surestate.command.CliException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Files and directories that only their owner can read. Failures are {@link CliException}s. */
final class PrivateFiles {
    private PrivateFiles() {}

    /** Creates or replaces a file in one step. */
    static void write(Path file, String text) {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            Path temporary = Files.createTempFile(directory, ".", ".tmp");
            try {
                Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException failed) {
            throw failure(file, "written", failed);
        }
    }

    static void rename(Path from, Path to) {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            throw failure(to, "written", failed);
        }
    }

    /** Sorted; empty if the directory does not exist. */
    static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        } catch (IOException failed) {
            throw failure(directory, "listed", failed);
        }
    }

    private static CliException failure(Path file, String action, IOException cause) {
        String reason = cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
        return CliException.refused("FAILED: " + file + " cannot be " + action + ": " + reason);
    }
}
