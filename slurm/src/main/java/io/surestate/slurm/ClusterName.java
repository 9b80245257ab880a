package io.surestate.slurm;

import io.surestate.api.v1.ClusterMeta;

/** Gives the name that Slurm's commands and variables have for a cluster. */
public final class ClusterName {

    public static final String DEFAULT = "surestate";

    private ClusterName() {}

    public static String of(ClusterMeta meta) {
        return SlurmMode.of(meta).namesClusterById() ? meta.getClusterId() : DEFAULT;
    }
}
