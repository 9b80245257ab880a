package io.surestate.statemachine.node;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ImexChannel;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.Evacuation;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Takes the IMEX channels of a node's allocations along when the node joins another cluster UUID. A task cannot change its channel, so one
 * is evacuated if another job has the same number there.
 */
final class MovedChannels {
    private MovedChannels() {}

    static void follow(StateTransaction txn, String name) {
        NodeEntry node = txn.state().node(name).orElseThrow();
        String domain = Supernodes.nvlinkDomain(node.node().getSpec());
        if (!txn.hasLevel(FeatureLevels.CLUSTER_CHANNELS) || domain.isEmpty()) {
            return;
        }
        Map<String, List<Task>> colliding = new TreeMap<>();
        for (Allocation allocation : node.allocations()) {
            if (allocation.hasImexChannel() && record(txn, allocation, domain) && collides(txn, allocation, domain)) {
                String uid = allocation.getTask().getJobUid();
                colliding
                        .computeIfAbsent(uid, first -> new ArrayList<>())
                        .add(txn.state()
                                .job(uid)
                                .flatMap(job -> job.task(
                                        allocation.getTask().getGroup(),
                                        allocation.getTask().getIndex()))
                                .orElseThrow());
            }
        }
        colliding
                .values()
                .forEach(tasks -> Evacuation.now(
                        txn,
                        tasks,
                        "node " + name + " has joined another NVLink domain, where another job has its IMEX channel"));
    }

    /** Notes in the allocation where its node is, and returns whether that is another cluster UUID than before. */
    private static boolean record(StateTransaction txn, Allocation allocation, String domain) {
        ImexChannel channel = allocation.getImexChannel();
        String before = channel.getMovedTo().isEmpty() ? channel.getDomain() : channel.getMovedTo();
        if (isSameCluster(before, domain)) {
            return false;
        }
        Allocation.Builder moved = allocation.toBuilder();
        moved.getImexChannelBuilder().setMovedTo(isSameCluster(channel.getDomain(), domain) ? "" : domain);
        txn.put(moved);
        return true;
    }

    private static boolean isSameCluster(String one, String other) {
        return Supernodes.nvlinkCluster(one).equals(Supernodes.nvlinkCluster(other));
    }

    private static boolean collides(StateTransaction txn, Allocation allocation, String domain) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                && ImexChannels.rival(
                                txn.state(),
                                ImexChannels.ownerOf(allocation),
                                domain,
                                allocation.getImexChannel().getNumber())
                        .isPresent();
    }
}
