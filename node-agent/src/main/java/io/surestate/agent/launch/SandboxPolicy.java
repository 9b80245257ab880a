package io.surestate.agent.launch;

import io.surestate.agent.host.AccountMapping;
import io.surestate.api.v1.DesiredTask;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * How this node confines authenticated jobs.
 *
 * @param isolate whether tasks without an image get their job's namespaces
 * @param secrets files and directories outside the data directory that no task may see
 * @param shared directories that stay visible even below a job's private temporary directories
 * @param credentials for MPI launchers; empty without TLS
 */
public record SandboxPolicy(
        AccountMapping accounts,
        boolean isolate,
        List<Path> secrets,
        List<Path> shared,
        Optional<JobCredentials> credentials) {
    /** Returns whether nothing but the task's view of {@code checkpointDir} keeps it from the checkpoints of others. */
    public boolean needsCheckpointView(DesiredTask task) {
        return isolate && task.getGroup().getImage().isEmpty() && accounts.isShared(task);
    }
}
