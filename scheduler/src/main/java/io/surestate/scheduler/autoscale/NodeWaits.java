package io.surestate.scheduler.autoscale;

import io.surestate.api.NodePools;
import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodePoolStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.PoolMembers;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Says what pending jobs wait for from node pools. Single use. */
final class NodeWaits {
    private final QueueSnapshot queue;
    private final List<PoolView> pools;

    /** Until a node of each pool is expected; the boot timeout, as long as none has booted. */
    private final Map<String, Long> bootMillis = new LinkedHashMap<>();

    private final Map<String, String> obstacles = new LinkedHashMap<>();

    NodeWaits(QueueSnapshot queue, List<PoolView> pools) {
        this.queue = queue;
        this.pools = pools;
        for (PoolView pool : pools) {
            long measured = pool.bootMillis();
            bootMillis.put(pool.name(), measured == 0 ? pool.pool().getBootTimeoutMillis() : measured);
            obstacle(pool).ifPresent(text -> obstacles.put(pool.name(), "pool " + pool.name() + " " + text));
        }
    }

    /** By job uid. */
    Map<String, NodeWait> of(GrowthPass pass) {
        Map<String, NodeWait> waits = new LinkedHashMap<>();
        pass.placed().forEach((uid, nodes) -> starting(nodes).ifPresent(wait -> waits.put(uid, wait)));
        for (Job job : pass.unplaced()) {
            pools.stream()
                    .filter(pool -> NodePools.admits(job.getSpec(), pool.name()))
                    .flatMap(pool -> Stream.ofNullable(obstacles.get(pool.name())))
                    .findFirst()
                    .ifPresent(text -> waits.put(job.getUid(), new NodeWait(text, 0)));
        }
        return waits;
    }

    private Optional<NodeWait> starting(Set<String> nodes) {
        Set<String> names = new TreeSet<>();
        int count = 0;
        long due = queue.clusterMillis();
        for (String name : nodes) {
            NodeEntry entry = queue.state().node(name).orElseThrow();
            if (!entry.registered()) {
                String pool = entry.node().getSpec().getPool();
                long since = PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_STARTING
                        ? PoolMembers.member(entry).getSinceMillis()
                        : queue.clusterMillis();
                names.add(pool);
                count++;
                due = Math.max(due, since + bootMillis.getOrDefault(pool, 0L));
            }
        }
        return count == 0
                ? Optional.empty()
                : Optional.of(new NodeWait(
                        "the start of " + Words.counted(count, "node") + " of pool " + String.join(" and ", names)
                                + (due == queue.clusterMillis() ? ", overdue" : ", due by " + instant(due)),
                        timestamp(due)));
    }

    private Optional<String> obstacle(PoolView pool) {
        NodePoolStatus status = pool.pool().getStatus();
        if (status.getBackoffUntilMillis() != 0) {
            return Optional.of("does not grow until " + instant(status.getBackoffUntilMillis()) + " ("
                    + status.getLastError() + ")");
        }
        if (pool.hardware().isEmpty() && !pool.dormant().isEmpty()) {
            return Optional.of("is starting a node to learn its hardware");
        }
        int stopping = pool.in(PoolPhase.POOL_PHASE_STOPPING).size();
        if (stopping > 0) {
            return Optional.of("is switching off " + Words.counted(stopping, "node") + " that it can start afterwards");
        }
        return pool.dormant().isEmpty()
                        && pool.in(PoolPhase.POOL_PHASE_ON).size()
                                >= pool.pool().getMaximum()
                ? Optional.of(
                        "is at its maximum of " + Words.counted(pool.pool().getMaximum(), "node"))
                : Optional.empty();
    }

    private long timestamp(long clusterMillis) {
        return clusterMillis + queue.state().meta().getWallOffsetMillis();
    }

    private Instant instant(long clusterMillis) {
        return Instant.ofEpochSecond((timestamp(clusterMillis) + 999) / 1_000);
    }
}
