package io.surestate.statemachine.cluster;

import io.surestate.api.v1.ClusterMeta;

/** Computes the retired setting {@code slurm_edition}. Nothing follows it, but apply stores it, so these results must not change. */
final class SlurmEditions {
    private static final int LEVEL_OF_SECOND = 11;
    private static final int LEVEL_OF_THIRD = 12;

    private SlurmEditions() {}

    /** Returns the edition that the cluster stores, or else that of its level. */
    static int of(ClusterMeta meta) {
        int stored = meta.getQueueSettings().getSlurmEdition();
        return stored == 0 ? ofLevel(meta.getFeatureLevel()) : stored;
    }

    static int ofLevel(int level) {
        if (level < LEVEL_OF_SECOND) {
            return 1;
        }
        return level < LEVEL_OF_THIRD ? 2 : 3;
    }
}
