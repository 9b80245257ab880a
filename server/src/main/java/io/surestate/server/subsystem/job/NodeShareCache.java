package io.surestate.server.subsystem.job;

import com.google.common.cache.CacheBuilder;
import io.surestate.api.v1.NodePool;
import io.surestate.server.subsystem.job.NodeShares.Share;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Inventory;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.Map;
import java.util.Optional;

/** Keeps the results of {@link NodeShares}, which reads every node, until the hardware or a pool changes. Thread-safe. */
public final class NodeShareCache {
    private static final int REQUESTS_MAX = 1_024;

    private volatile Optional<Known> known = Optional.empty();

    private record Known(
            Inventory inventory, Map<String, NodePool> pools, Map<NodeShares.Request, Optional<Share>> shares) {}

    /** Returns what {@link NodeShares#smallest} does. */
    Optional<Share> smallest(ClusterState state, NodeShares.Request request) {
        Map<String, NodePool> pools = PoolMembers.pools(state);
        Known current = known.filter(last -> last.inventory().equals(state.inventory())
                        && last.pools().equals(pools))
                .orElseGet(() -> new Known(
                        state.inventory(),
                        pools,
                        CacheBuilder.newBuilder()
                                .maximumSize(REQUESTS_MAX)
                                .<NodeShares.Request, Optional<Share>>build()
                                .asMap()));
        known = Optional.of(current);
        return current.shares().computeIfAbsent(request, first -> NodeShares.smallest(state, first));
    }
}
