package io.surestate.agent.checkpoint;

import io.surestate.agent.files.FileAccess;
import io.surestate.api.v1.CheckpointGroup;
import io.surestate.api.v1.CheckpointSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Finds a committed step of an earlier job on this node. It may hang with that directory.
 *
 * @param job is the directory with all checkpoints of that job
 */
public record EarlierStep(Path job, CheckpointSource source, FileAccess files) {
    /** Returns what one task has published, or would have. */
    public Path of(String group, int index) {
        return job.resolve(group).resolve(Integer.toString(index)).resolve(Long.toString(source.getStep()));
    }

    public boolean has(String group, int index) throws IOException {
        return new CheckpointDirectory(Objects.requireNonNull(of(group, index).getParent()))
                .canResume(source.getStep(), 0, files);
    }

    /** Throws unless this task of the earlier job has the step. */
    public void require(String group, int index) throws IOException {
        if (!has(group, index)) {
            throw missing(group, index);
        }
    }

    /** Returns the indexes of a group's tasks that have the step, and throws if they are fewer than a commit needs. */
    public List<Integer> holders(String name) throws IOException {
        CheckpointGroup group = source.getGroupsList().stream()
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> missing(name, 0));
        List<Integer> holders = new ArrayList<>();
        for (int index = 0; index < group.getCount(); index++) {
            if (has(name, index)) {
                holders.add(index);
            } else if (index + 1 - holders.size() > group.getCount() - group.getMinCount()) {
                throw missing(name, index);
            }
        }
        return holders;
    }

    private IOException missing(String group, int index) {
        return new IOException("checkpoint step " + source.getStep() + " of job " + source.getJobUid()
                + " was deleted, or is not visible on this node (expected: " + of(group, index) + ")");
    }
}
