package io.surestate.agent.progress;

import io.surestate.agent.files.FileAccess;
import io.surestate.api.limits.AgentLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Sums up files so that the sum changes when one is written. It follows no link and reads no content. Single use; may block. */
final class FileSigns {
    private static final int DEPTH_MAX = 4;
    private static final int ENTRIES_MAX = 2_000;

    private final FileAccess files;
    private int entriesLeft = ENTRIES_MAX;

    private FileSigns(FileAccess files) {
        this.files = files;
    }

    /** Returns the sum for a file in the task's own directory, or 0 if it is missing. */
    static long of(Path path) {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return file.size() + file.lastModifiedTime().to(TimeUnit.NANOSECONDS);
        } catch (IOException missing) {
            return 0;
        }
    }

    /** Of a task's checkpoints. Published steps may be many and large, and no longer change. */
    static long ofUnpublished(Path checkpoints, FileAccess files) {
        try {
            return files.list(checkpoints, AgentLimits.CHECKPOINT_ENTRIES_MAX).stream()
                    .filter(name -> !name.matches("[0-9]+|\\.stale-.*"))
                    .limit(DEPTH_MAX * DEPTH_MAX)
                    .mapToLong(name -> new FileSigns(files).sum(checkpoints, name, DEPTH_MAX))
                    .sum();
        } catch (IOException missing) {
            return 0;
        }
    }

    private long sum(Path directory, String name, int depth) {
        try {
            Path path = directory.resolve(name);
            Optional<FileAccess.Attributes> found = files.attributes(path, LinkOption.NOFOLLOW_LINKS);
            List<String> entries = depth > 0
                            && found.filter(FileAccess.Attributes::isDirectory).isPresent()
                    ? files.list(path, entriesLeft)
                    : List.of();
            entriesLeft -= entries.size();
            return found.map(file -> file.size() + file.modifiedSeconds()).orElse(0L)
                    + entries.stream()
                            .mapToLong(entry -> sum(path, entry, depth - 1))
                            .sum();
        } catch (IOException | InvalidPathException changedMeanwhile) {
            // The sum then differs from the last one, as it should.
            return 0;
        }
    }
}
