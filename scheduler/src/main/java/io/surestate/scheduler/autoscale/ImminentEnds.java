package io.surestate.scheduler.autoscale;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;

/**
 * Finds the allocations that end before a node could boot. It believes only time limits and stops that have begun, since on
 * real logs a predicted end is seldom right to within a boot. Times are cluster time. Single use.
 */
final class ImminentEnds {
    private final ClusterState state;
    private final long now;
    private final long bootMillis;
    private long nextChange = Long.MAX_VALUE;

    ImminentEnds(QueueSnapshot queue, List<PoolView> pools) {
        this.state = queue.state();
        this.now = queue.clusterMillis();
        this.bootMillis = pools.stream()
                .filter(pool -> !pool.dormant().isEmpty())
                .mapToLong(PoolView::bootMillis)
                .min()
                .orElse(0);
    }

    /** Returns the other allocations of a node. They include those whose stop has taken as long as a boot. */
    List<Allocation> staying(NodeEntry node) {
        return node.allocations().stream()
                .filter(held -> bootMillis == 0 || !isImminent(end(held)))
                .toList();
    }

    /** Returns when time alone changes an answer that {@link #staying} has given. */
    long nextChangeMillis() {
        return nextChange;
    }

    private boolean isImminent(long end) {
        if (end == 0 || end + bootMillis <= now) {
            return false;
        }
        boolean imminent = end - bootMillis <= now;
        nextChange = Math.min(nextChange, imminent ? end + bootMillis : end - bootMillis);
        return imminent;
    }

    /** Returns when the stop of the allocation's task begins or began, or 0 if that is unknown. */
    private long end(Allocation held) {
        return held.hasTask() && held.getState() == AllocationState.ALLOCATION_STATE_RELEASING
                ? held.getChangedClusterMillis()
                : state.job(held.getTask().getJobUid())
                        .map(entry -> entry.job().getStatus().getExpiresMillis())
                        .orElse(0L);
    }
}
