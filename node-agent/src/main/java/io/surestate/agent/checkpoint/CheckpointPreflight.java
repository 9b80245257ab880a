package io.surestate.agent.checkpoint;

import io.surestate.agent.files.FileAccess;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses a task whose checkpoints this node does not see, before anything is created among them. May block. */
public final class CheckpointPreflight {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointPreflight.class);

    private CheckpointPreflight() {}

    /**
     * Checks the mount and the step to resume from.
     *
     * @throws IOException saying what is missing
     */
    public static void check(DesiredTask task, CheckpointDirectory directory, Path root, Path dataDir, FileAccess files)
            throws IOException {
        String problem = CheckpointMounts.of(dataDir, files).problem(root);
        if (!problem.isEmpty()) {
            throw new IOException("checkpoint directory: " + problem);
        }
        long step = task.getResumeStep();
        // The step of an earlier job is checked where it is copied.
        if (step == 0 || task.hasResumeSource()) {
            return;
        }
        if (!directory.canResume(step, task.getGroup().getMinCount(), files)) {
            throw new IOException("checkpoint step " + step + " is not visible on this node (expected: "
                    + directory.path().resolve(Long.toString(step)) + ", on a shared file system)");
        }
        LOG.info(
                "Checkpoint step {} is visible for allocation {}",
                step,
                task.getAllocation().getId());
    }
}
