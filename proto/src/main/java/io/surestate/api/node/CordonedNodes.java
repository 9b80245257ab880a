package io.surestate.api.node;

import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolPhase;
import java.util.Optional;

/** Decides which cordoned nodes take a job with {@code ignoreCordons}. Apply uses the decision, so a change needs a feature level. */
public final class CordonedNodes {
    private CordonedNodes() {}

    /** Returns why a cordoned node takes not even such a job, as in {@code in repair}. */
    public static Optional<String> obstacle(NodeStatus status) {
        PoolPhase phase = status.getPoolMember().getPhase();
        if (status.getCordon().getPool() || phase == PoolPhase.POOL_PHASE_STOPPING) {
            return Optional.of("being switched off by its pool");
        }
        if (status.hasPoolMember() && phase != PoolPhase.POOL_PHASE_ON) {
            return Optional.of("cordoned, and its pool has not brought it up");
        }
        return status.getHealth().getRepairId() == 0 ? Optional.empty() : Optional.of("in repair");
    }
}
