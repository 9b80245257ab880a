package io.surestate.agent.storage;

import io.surestate.api.v1.Storage;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Describes a disk on which tasks get directories.
 *
 * @param directory has one entry for each allocation
 * @param quotas is empty if directories are only measured
 */
public record LocalDisk(String name, DiskDirectory directory, Optional<ProjectQuotas> quotas, long bytes) {
    public Path root() {
        return directory.path();
    }

    /** Returns the disk as the ledger knows it. */
    public Storage offer() {
        return Storage.newBuilder().setName(name).setCapacityBytes(bytes).build();
    }
}
