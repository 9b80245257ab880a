package io.surestate.slurm.batch;

import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Storage;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;

/** Translates {@code --tmp} to space on a local disk of each node. */
public final class TemporaryDisk {
    private TemporaryDisk() {}

    static void applyTo(TaskGroup.Builder group, SlurmOptions options) {
        options.get(JobOption.TMP, Values::bytes).ifPresent(group.getResourcesBuilder()::setStorageBytes);
    }

    /** Returns the most that a job can get on this node. */
    public static long largestBytes(NodeSpec node) {
        return node.getStorageList().stream()
                .mapToLong(Storage::getCapacityBytes)
                .max()
                .orElse(0);
    }
}
