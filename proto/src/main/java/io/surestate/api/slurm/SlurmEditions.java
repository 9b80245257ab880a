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

    /** The first run of a job has no {@code SLURM_RESTART_COUNT}. */
    public static boolean unsetsFirstRestartCount(int edition) {
        return edition >= FIRST;
    }

    /** Under {@code srun --unbuffered}, the standard output of a rank is a terminal. */
    public static boolean unbuffersThroughTerminal(int edition) {
        return edition >= FIRST;
    }

    /** The errors of a job that is stopped get a line with the cause. */
    public static boolean reportsStop(int edition) {
        return edition >= SECOND;
    }

    /** srun reports a killed task with the signal's name instead of its number. */
    public static boolean namesSignals(int edition) {
        return edition >= SECOND;
    }

    /** Returns a message unless this version knows the edition. */
    public static Optional<String> problem(String field, int edition) {
        return edition >= FIRST && edition <= NEWEST
                ? Optional.empty()
                : Optional.of(Names.message(field, Integer.toString(edition), FIRST + " to " + NEWEST));
    }
}
