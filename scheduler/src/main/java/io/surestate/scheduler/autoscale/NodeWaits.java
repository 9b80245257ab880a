package io.surestate.scheduler.autoscale;

import io.surestate.api.Names;
import io.surestate.api.NodePools;
import io.surestate.api.WaitReasons;
import io.surestate.api.Words;
import io.surestate.api.v1.BootFault;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodePoolStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.statemachine.pool.BootHistory;
import io.surestate.statemachine.pool.NodeSize;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Says what pending jobs wait for from node pools. Single use. */
final class NodeWaits {
    private final QueueSnapshot queue;
    private final List<PoolDemand> pools;

    /** Maps each pool to the time that its nodes take to boot, or to its boot timeout if none has booted yet. */
    private final Map<String, Long> bootMillis = new LinkedHashMap<>();

    /** Maps the name of a pool to the reason why it starts no node for any job. */
    private final Map<String, NodeWait> obstacles = new LinkedHashMap<>();

    NodeWaits(QueueSnapshot queue, List<PoolDemand> pools) {
        this.queue = queue;
        this.pools = pools;
        for (PoolDemand demand : pools) {
            PoolView pool = demand.pool();
            long measured = pool.bootMillis();
            bootMillis.put(pool.name(), measured == 0 ? pool.pool().getBootTimeoutMillis() : measured);
            obstacle(pool).ifPresent(wait -> obstacles.put(pool.name(), wait));
        }
    }

    /** Returns what each job waits for, by its uid. */
    Map<String, NodeWait> of(GrowthPass pass) {
        Map<String, NodeWait> waits = new LinkedHashMap<>();
        pass.placed().forEach((uid, nodes) -> starting(nodes).ifPresent(wait -> waits.put(uid, wait)));
        for (Job job : pass.unplaced()) {
            firstBoot(job.getSpec())
                    .or(() -> pass.shortage(job).flatMap(this::amount))
                    .or(() -> pools.stream()
                            .flatMap(pool -> obstacle(pool, job.getSpec()).stream())
                            .findFirst())
                    .ifPresent(wait -> waits.put(job.getUid(), wait));
        }
        return waits;
    }

    private Optional<NodeWait> firstBoot(JobSpec job) {
        return pools.stream()
                .filter(demand -> !demand.pool().dormant().isEmpty() && demand.needsFirstBoot(job))
                .findFirst()
                .map(demand -> blocked(demand.pool(), "has to start a node to learn its hardware"));
    }

    private Optional<NodeWait> amount(DomainAccount.Shortage shortage) {
        return DomainViews.waitReason(queue.state(), shortage).map(code -> new NodeWait(code, shortage.reason(), 0));
    }

    private Optional<NodeWait> obstacle(PoolDemand demand, JobSpec job) {
        Optional<NodeWait> general =
                Optional.ofNullable(obstacles.get(demand.pool().name()));
        BootHistory history = demand.history();
        if ((general.isEmpty() && !history.doubtsTemplate()) || !demand.couldServe(job)) {
            return Optional.empty();
        }
        return smallerThanTemplate(demand.pool(), history, job)
                .or(() -> otherModel(demand.pool(), history, job))
                .or(() -> general);
    }

    private static Optional<NodeWait> smallerThanTemplate(PoolView pool, BootHistory history, JobSpec job) {
        if (!history.doubtsTemplate()) {
            return Optional.empty();
        }
        NodeEntry largest = Collections.max(
                history.booted(),
                Comparator.comparing(entry -> NodeSize.of(entry.node().getSpec())));
        return job.getGroupsList().stream()
                .filter(group -> NodePools.admits(group, pool.name()))
                .flatMap(group -> NodeChecks.lacking(largest, PoolDemand.amounts(group)).stream())
                .findFirst()
                .map(lack -> blocked(pool, "has smaller nodes than its template: the largest " + lack));
    }

    private static Optional<NodeWait> otherModel(PoolView pool, BootHistory history, JobSpec job) {
        String stated = pool.pool().getTemplate().getGpuModel();
        String seen = history.believed().getGpuModel();
        return job.getGroupsList().stream()
                .filter(group -> NodePools.admits(group, pool.name()))
                .filter(group -> NodeChecks.needsModel(group, stated, seen))
                .findFirst()
                .map(group -> blocked(
                        pool,
                        "probably has a wrong template: it states the gpuModel " + Names.shown(stated)
                                + ", and no node has booted with that; they have " + Names.shown(seen)));
    }

    private static NodeWait blocked(PoolView pool, String text) {
        return new NodeWait(
                WaitReasons.of(WaitCode.WAIT_CODE_NODE_POOL, pool.name()), "pool " + pool.name() + " " + text, 0);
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
                        WaitReasons.of(WaitCode.WAIT_CODE_NODES_STARTING),
                        "the start of " + Words.counted(count, "node") + " of pool " + String.join(" and ", names)
                                + (due == queue.clusterMillis() ? ", overdue" : ", due by " + instant(due)),
                        timestamp(due)));
    }

    private Optional<NodeWait> obstacle(PoolView pool) {
        NodePoolStatus status = pool.pool().getStatus();
        if (status.getBackoffUntilMillis() != 0) {
            return Optional.of(blocked(
                    pool,
                    "does not grow until " + instant(status.getBackoffUntilMillis()) + " (" + status.getLastError()
                            + ")"));
        }
        int maximum = pool.pool().getMaximum();
        if (pool.dormant().isEmpty() && pool.in(PoolPhase.POOL_PHASE_ON).size() >= maximum) {
            NodeWait full = blocked(pool, "is at its maximum of " + Words.counted(maximum, "node"));
            return Optional.of(maximum == 0 ? full : new NodeWait(WaitReasons.NONE, full.reason(), 0));
        }
        for (NodeEntry entry : pool.members()) {
            BootFault fault = PoolMembers.member(entry).getFault();
            if (fault.getRetryMillis() != 0 && PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_ON) {
                return Optional.of(blocked(
                        pool,
                        "avoids node " + entry.node().getName() + " until " + instant(fault.getRetryMillis()) + ": it "
                                + fault.getReason()));
            }
        }
        int stopping = pool.in(PoolPhase.POOL_PHASE_STOPPING).size();
        return stopping == 0
                ? Optional.empty()
                : Optional.of(blocked(
                        pool, "is switching off " + Words.counted(stopping, "node") + " that it can start afterwards"));
    }

    private long timestamp(long clusterMillis) {
        return new ClusterTime(clusterMillis).timestamp(queue.state());
    }

    private Instant instant(long clusterMillis) {
        return Instant.ofEpochSecond((timestamp(clusterMillis) + 999) / 1_000);
    }
}
