package io.surestate.agent.checkpoint;

import io.surestate.agent.files.FileAccess;
import io.surestate.api.limits.AgentLimits;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Where one member of a gang publishes its checkpoints: entries named by their step.
 *
 * @param path absolute; shared by all attempts of the member
 */
public record CheckpointDirectory(Path path) {
    /** Only the plain form counts: {@code 007} is not step 7. */
    private static final Pattern STEP = Pattern.compile("[1-9][0-9]{0,17}");

    /**
     * Whether this node sees what the member needs to resume. One that joins an elastic group has published nothing itself: it must see
     * the checkpoints of as many others as the group needs to run, which may have advanced since.
     *
     * @param minCount of the group; 0 = not elastic
     */
    boolean canResume(long step, int minCount, FileAccess files) throws IOException {
        // Listed first, so that a network file system revalidates what it has cached.
        if (!steps(files).isEmpty() && files.exists(path.resolve(Long.toString(step)))) {
            return true;
        }
        Path group = path.getParent();
        if (minCount == 0 || group == null) {
            return false;
        }
        int peers = 0;
        for (String member : names(group, files)) {
            if (!path.endsWith(member)
                    && new CheckpointDirectory(group.resolve(member))
                            .steps(files).stream().anyMatch(kept -> kept >= step)
                    && ++peers == minCount) {
                return true;
            }
        }
        return false;
    }

    /** Returns the published steps among a bounded number of entries, ascending. The newest is never a link that leads nowhere. */
    List<Long> steps(FileAccess files) throws IOException {
        List<Long> steps = names(path, files).stream()
                .filter(STEP.asMatchPredicate())
                .map(Long::valueOf)
                .sorted()
                .toList();
        int count = steps.size();
        while (count > 0 && !files.exists(path.resolve(steps.get(count - 1).toString()))) {
            count--;
        }
        return steps.subList(0, count);
    }

    private static List<String> names(Path directory, FileAccess files) throws IOException {
        try {
            return files.list(directory, AgentLimits.CHECKPOINT_ENTRIES_MAX);
        } catch (NoSuchFileException | NotDirectoryException absent) {
            return List.of();
        }
    }
}
