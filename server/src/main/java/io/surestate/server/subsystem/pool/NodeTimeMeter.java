package io.surestate.server.subsystem.pool;

import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodePoolStatus;
import io.surestate.log.v1.ScalePool;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sums the time for which the nodes of pools are powered, from samples. For one term; leader loop only. */
final class NodeTimeMeter {
    private static final long RECORD_MILLIS = 60_000;

    private final Map<String, ScalePool.Builder> unrecorded = new TreeMap<>();
    private long sampledAt;
    private long recordedAt;

    NodeTimeMeter(long now) {
        sampledAt = now;
        recordedAt = now;
    }

    /** Returns what is to be added to the pools' status: every minute, and when a pool's last node is off. */
    List<ScalePool> sample(ClusterState state, List<NodePool> pools, long now) {
        long passed = now - sampledAt;
        sampledAt = now;
        boolean due = now - recordedAt >= RECORD_MILLIS;
        recordedAt = due ? now : recordedAt;
        unrecorded.keySet().retainAll(PoolMembers.pools(state).keySet());
        List<ScalePool> commands = new ArrayList<>();
        for (NodePool pool : pools) {
            NodePoolStatus nodes = PoolMembers.status(state, pool);
            int wasted = nodes.getIdle() + nodes.getStarting() + nodes.getStopping();
            int powered = wasted + nodes.getBusy();
            ScalePool.Builder sum = unrecorded.computeIfAbsent(
                    pool.getName(), name -> ScalePool.newBuilder().setPool(name));
            sum.setPoweredMillis(sum.getPoweredMillis() + powered * passed)
                    .setWastedMillis(sum.getWastedMillis() + wasted * passed);
            if (sum.getPoweredMillis() > 0 && (due || powered == 0)) {
                commands.add(sum.build());
                unrecorded.remove(pool.getName());
            }
        }
        return commands;
    }
}
