package io.surestate.statemachine.cluster;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.statemachine.decision.FeatureLevels;

/** Keeps the difference between the leader's wall clock and cluster time. Timestamps include it; leases and deadlines never do. */
public final class WallOffset {
    /** Smaller differences are ignored, so that timestamps stay in order over leader changes. */
    private static final long TOLERANCE_MILLIS = 1_000;

    private static final long JUMP_MILLIS = 3_600_000;
    private static final long GRACE_MILLIS = 86_400_000;

    private WallOffset() {}

    /** The record after a reading of both clocks; a wall time of 0 is no reading. */
    public static ClusterMeta measured(ClusterMeta meta, long clusterMillis, long wallMillis) {
        if (!isOutdated(meta, clusterMillis, wallMillis)) {
            return meta;
        }
        long offset = wallMillis - clusterMillis;
        ClusterMeta.Builder next = meta.toBuilder().setWallOffsetMillis(offset);
        if (offset - meta.getWallOffsetMillis() >= JUMP_MILLIS) {
            next.setWallJumpMillis(clusterMillis).setWallOffsetBeforeJumpMillis(meta.getWallOffsetMillis());
        }
        return next.build();
    }

    /** Whether such a reading changes the offset. */
    public static boolean isOutdated(ClusterMeta meta, long clusterMillis, long wallMillis) {
        return meta.getFeatureLevel() >= FeatureLevels.WALL_CLOCK_TIMESTAMPS
                && wallMillis > 0
                && Math.abs(wallMillis - clusterMillis - meta.getWallOffsetMillis()) > TOLERANCE_MILLIS;
    }

    /** The offset to delete history by. A jump forward counts only after a day: time to correct a wrong clock, or to export after an outage. */
    public static long forRetention(ClusterMeta meta, long clusterMillis) {
        boolean recent = meta.getWallJumpMillis() != 0 && clusterMillis - meta.getWallJumpMillis() < GRACE_MILLIS;
        return recent
                ? Math.min(meta.getWallOffsetBeforeJumpMillis(), meta.getWallOffsetMillis())
                : meta.getWallOffsetMillis();
    }
}
