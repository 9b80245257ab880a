package io.surestate.agent.storage;

import io.surestate.api.Tokens;
import io.surestate.api.v1.Storage;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Describes a disk on which tasks get directories.
 *
 * @param directory has one entry for each allocation
 * @param formerRoot is that of an agent of 0.8.0, if it still has entries
 * @param quotas is empty if directories are only measured
 */
public record LocalDisk(
        String name, DiskDirectory directory, Optional<Path> formerRoot, Optional<ProjectQuotas> quotas, long bytes) {
    /** Returns the name of a node's directory on a disk. It is short, and differs between the agents of one machine. */
    public static String rootName(String node) {
        return "ss-" + Tokens.sha256Hex(node).substring(0, 6);
    }

    public Path root() {
        return directory.path();
    }

    /** Returns the disk as the ledger knows it. */
    public Storage offer() {
        return Storage.newBuilder().setName(name).setCapacityBytes(bytes).build();
    }
}
