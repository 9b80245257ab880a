package io.surestate.agent.checkpoint;

import io.surestate.api.limits.AgentLimits;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Where one member of a gang publishes its checkpoints: entries named by their step.
 *
 * @param path absolute; shared by all attempts of the member
 */
public record CheckpointDirectory(Path path) {
    private static final int DIGITS_MAX = 18;

    /** Greatest published step; 0 = none. Looks at a bounded number of entries. */
    long newestStep() throws IOException {
        return steps().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /**
     * Whether this node sees what the member needs to resume. One that joins an elastic group has published nothing itself: it must see
     * the checkpoints of as many others as the group needs to run, which may have advanced since.
     *
     * @param minCount of the group; 0 = not elastic
     */
    boolean canResume(long step, int minCount) throws IOException {
        // Listed first, so that a network file system revalidates what it has cached.
        if (newestStep() > 0 && Files.exists(path.resolve(Long.toString(step)))) {
            return true;
        }
        Path group = path.getParent();
        if (minCount == 0 || group == null || !Files.isDirectory(group)) {
            return false;
        }
        int peers = 0;
        try (DirectoryStream<Path> members = list(group)) {
            for (Path member : members) {
                if (!member.endsWith(path.getFileName())
                        && new CheckpointDirectory(member).newestStep() >= step
                        && ++peers == minCount) {
                    return true;
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return false;
    }

    /**
     * Makes the directory and puts every step beyond the committed one aside: they belong to attempts that are over, and would
     * pass for this attempt's.
     */
    public void prepare(long resumeStep, int attempt) throws IOException {
        Files.createDirectories(path);
        for (long step : steps()) {
            if (step > resumeStep) {
                Files.move(
                        path.resolve(Long.toString(step)),
                        path.resolve(".stale-" + step + "-before-attempt-" + attempt),
                        StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    List<Long> steps() throws IOException {
        List<Long> steps = new ArrayList<>();
        if (!Files.isDirectory(path)) {
            return steps;
        }
        int seen = 0;
        try (DirectoryStream<Path> entries = list(path)) {
            for (Path entry : entries) {
                if (++seen > AgentLimits.CHECKPOINT_ENTRIES_MAX) {
                    break;
                }
                long step = step(entry.getFileName().toString());
                if (step > 0) {
                    steps.add(step);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return steps;
    }

    /** Opens the entry "." because opening a FIFO that a job put in the directory's place would block forever. */
    @SuppressWarnings("StreamResourceLeak") // Callers close it.
    static DirectoryStream<Path> list(Path directory) throws IOException {
        try {
            return Files.newDirectoryStream(directory.resolve("."));
        } catch (FileSystemException e) {
            throw Files.exists(directory) && !Files.isDirectory(directory)
                    ? new NotDirectoryException(directory.toString())
                    : e;
        }
    }

    /** Only the plain form counts: {@code 007} is not step 7. */
    private static long step(String name) {
        if (name.isEmpty() || name.length() > DIGITS_MAX || name.charAt(0) == '0') {
            return 0;
        }
        return name.chars().allMatch(c -> c >= '0' && c <= '9') ? Long.parseLong(name) : 0;
    }
}
