package io.surestate.server.replication.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;

/** Recursive delete and fsync for directories. */
public final class Directories {
    private Directories() {}

    /** Removes a directory with everything in it; nothing if it is not there. */
    public static void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** Makes renames and new files in the directory durable. */
    public static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Makes everything in the directory durable, its files' content too. */
    public static void syncAll(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.toList()) {
                sync(path);
            }
        }
    }

    /** When something in the directory was last written. */
    public static Instant newestChange(Path root) throws IOException {
        Instant newest = Instant.MIN;
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.toList()) {
                Instant changed = Files.getLastModifiedTime(path).toInstant();
                newest = changed.isAfter(newest) ? changed : newest;
            }
        }
        return newest;
    }
}
