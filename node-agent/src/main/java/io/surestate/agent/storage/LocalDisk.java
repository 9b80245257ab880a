package io.surestate.agent.storage;

import io.surestate.api.v1.Storage;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Describes a disk on which tasks get directories.
 *
 * @param root is the agent's own directory there, with one entry for each allocation
 * @param quotas is empty if directories are only measured
 */
public record LocalDisk(String name, Path root, Optional<ProjectQuotas> quotas, long bytes) {
    /** Returns the disk as the ledger knows it. */
    public Storage offer() {
        return Storage.newBuilder().setName(name).setCapacityBytes(bytes).build();
    }
}
