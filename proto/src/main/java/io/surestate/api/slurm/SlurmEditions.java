package io.surestate.api.slurm;

import io.surestate.api.Names;
import io.surestate.api.v1.ClusterMeta;
import java.util.Optional;

/** Numbers the editions of strict Slurm mode. What a released edition prints and does is frozen. */
public final class SlurmEditions {
    public static final int FIRST = 1;
    public static final int SECOND = 2;
    public static final int THIRD = 3;
    public static final int NEWEST = THIRD;

    private static final int LEVEL_OF_SECOND = 11;
    private static final int LEVEL_OF_THIRD = 12;

    private SlurmEditions() {}

    /** Returns the edition that the cluster stores, or below feature level 12 that of its level. */
    public static int of(ClusterMeta meta) {
        int stored = meta.getQueueSettings().getSlurmEdition();
        return stored == 0 ? ofLevel(meta.getFeatureLevel()) : stored;
    }

    /** Returns the newest edition of a feature level. Apply calls this, so the result for a released level must not change. */
    public static int ofLevel(int level) {
        if (level < LEVEL_OF_SECOND) {
            return FIRST;
        }
        return level < LEVEL_OF_THIRD ? SECOND : THIRD;
    }

    /** {@code SLURM_TOPOLOGY_ADDR} begins with the node's block. The agent decides this, and has no {@code SlurmMode}. */
    public static boolean namesBlockInAddress(int edition) {
        return edition >= THIRD;
    }

    /** Returns a message unless this version knows the edition. */
    public static Optional<String> problem(String field, int edition) {
        return edition >= FIRST && edition <= NEWEST
                ? Optional.empty()
                : Optional.of(Names.message(field, Integer.toString(edition), FIRST + " to " + NEWEST));
    }
}
