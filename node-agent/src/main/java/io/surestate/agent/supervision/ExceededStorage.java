package io.surestate.agent.supervision;

import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DesiredTask;
import io.surestate.manifest.Quantity;
import java.nio.file.Files;
import java.util.Optional;

/** Reads the marks that the agent leaves for a task that has written too much. */
final class ExceededStorage {
    private ExceededStorage() {}

    /** Returns why the task is to be killed, if it is. */
    static Optional<String> reason(DesiredTask task, TaskDirectory directory) {
        Claim claim = task.getAllocation().getClaim();
        if (claim.getStorageCount() > 0 && Files.exists(directory.storageExceededMark())) {
            return Optional.of("killed: its directory held more than its storage of "
                    + Quantity.formatBytes(claim.getStorage(0).getBytes()));
        }
        return task.getGroup().hasSetup() && Files.exists(directory.setupExceededMark())
                ? Optional.of("killed: no room for the result of its set-up command (expected: free space and inodes, "
                        + "within the node's storage.dataSetCacheSize)")
                : Optional.empty();
    }
}
