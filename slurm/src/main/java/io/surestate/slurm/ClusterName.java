package io.surestate.slurm;

import io.surestate.api.v1.ClusterMeta;
import java.util.Map;

/** Gives the name that Slurm's commands and variables have for a cluster. */
public final class ClusterName {

    public static final String DEFAULT = "surestate";

    private ClusterName() {}

    /** Returns the cluster's id only to a caller whose {@code SLURM_CLUSTER_NAME} has it, since programs store the name. */
    public static String of(ClusterMeta meta, Map<String, String> environment) {
        return meta.getClusterId().equals(environment.get("SLURM_CLUSTER_NAME")) ? meta.getClusterId() : DEFAULT;
    }
}
