package io.surestate.slurm;

import io.surestate.api.v1.ClusterMeta;
import java.util.Map;
import java.util.function.Supplier;

/** Gives the name that Slurm's commands and variables have for a cluster. */
public final class ClusterName {

    public static final String DEFAULT = "surestate";

    private ClusterName() {}

    /** Returns the cluster's id only to a caller whose {@code SLURM_CLUSTER_NAME} has it, since programs store the name. */
    public static String of(Supplier<ClusterMeta> meta, Map<String, String> environment) {
        String named = environment.getOrDefault("SLURM_CLUSTER_NAME", DEFAULT);
        return !named.equals(DEFAULT) && named.equals(meta.get().getClusterId()) ? named : DEFAULT;
    }
}
