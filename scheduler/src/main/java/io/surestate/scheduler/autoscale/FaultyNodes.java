package io.surestate.scheduler.autoscale;

import io.surestate.api.NodePools;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.BootFault;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.ScalePool;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.pool.NodeSize;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;

/** Finds the empty nodes of one pool that have booted with a fault that makes them useless. Single use. */
final class FaultyNodes {
    /** The delay before a retry doubles at most this many times. */
    private static final int DOUBLINGS_MAX = 6;

    private static final int GROUPS_MAX = 64;
    private static final long GRACE_MILLIS_MIN = 10_000;
    private static final long GRACE_MILLIS_MAX = 180_000;

    private final PoolView pool;
    private final ExpectedNodes expected;
    private final GrowthPass pass;
    /** Holds the task groups of the first jobs that wait for further nodes and may use this pool. */
    private final List<TaskGroup> waiting;

    FaultyNodes(PoolView pool, ExpectedNodes expected, GrowthPass pass) {
        this.pool = pool;
        this.expected = expected;
        this.pass = pass;
        this.waiting = pass.lackingNodes().stream()
                .flatMap(job -> job.getSpec().getGroupsList().stream())
                .filter(group -> NodePools.admits(group, pool.name()))
                .map(group -> TaskGroup.newBuilder()
                        .setResources(group.getResources())
                        .setTrusted(group.getTrusted())
                        .addAllNodeSelector(group.getNodeSelectorList())
                        .build())
                .distinct()
                .limit(GROUPS_MAX)
                .toList();
    }

    /**
     * Returns how long an empty node may be faulty, since drivers load and attestation completes after the agent has
     * registered.
     */
    long graceMillis() {
        long idle = Math.clamp(pool.pool().getIdleTimeMillis(), GRACE_MILLIS_MIN, GRACE_MILLIS_MAX);
        return Math.min(idle, pool.pool().getBootTimeoutMillis());
    }

    /** Returns the fault, if any, for which an empty node is switched off before its idle time is over. */
    Optional<BootFault> of(NodeEntry node) {
        Optional<JobSpec> placed = pass.placedOn(node.node().getName()).map(Job::getSpec);
        return NodeChecks.unhealthy(node)
                .or(() -> placed.flatMap(job -> NodeChecks.notReady(node, job)))
                .map(reason -> fault(reason, true))
                .or(() -> (placed.isPresent()
                                ? NodeChecks.unattested(node, placed.get().getTrusted())
                                : tooSmall(node))
                        .map(reason -> fault(reason, false)));
    }

    /** Creates a fault whose retry time is not set yet. */
    private static BootFault fault(String reason, boolean unhealthy) {
        return BootFault.newBuilder()
                .setReason(reason.substring(0, Math.min(reason.length(), ApiLimits.NAME_CHARS_MAX)))
                .setUnhealthy(unhealthy)
                .build();
    }

    private Optional<String> tooSmall(NodeEntry node) {
        if (PoolMembers.member(node).hasFault()) {
            return Optional.empty();
        }
        NodeEntry believed = expected.believed(node);
        if (believed.equals(node)) {
            return Optional.empty();
        }
        boolean lostDevices = NodeSize.of(node.node().getSpec()).devices()
                < NodeSize.of(believed.node().getSpec()).devices();
        return waiting.stream()
                .filter(group -> NodeChecks.lacking(believed, group).isEmpty())
                .flatMap(group -> NodeChecks.lacking(node, group).stream())
                .findFirst()
                .or(() -> lostDevices ? NodeChecks.shortOf(node, believed) : Optional.empty());
    }

    /**
     * Returns the fault of a node that is switched off anyway. If none were recorded, the node could be started again
     * for the jobs that it did not serve.
     */
    Optional<BootFault> atStop(NodeEntry node) {
        return of(node).or(() -> waiting.isEmpty() || PoolMembers.member(node).hasFault()
                ? Optional.empty()
                : NodeChecks.shortOf(node, expected.declared(node)).map(reason -> fault(reason, false)));
    }

    /**
     * Adds the stop of a faulty node to the command. If all other nodes that have booted were faulty too, they share a
     * cause and back off together.
     */
    void stop(NodeEntry node, BootFault fault, long now, ScalePool.Builder command) {
        IntSummaryStatistics others = expected.history(pool.name()).booted().stream()
                .filter(other -> !other.equals(node))
                .mapToInt(other -> PoolMembers.member(other).getFaults())
                .summaryStatistics();
        boolean common = others.getCount() > 0 && others.getMin() > 0;
        int before =
                Math.min(DOUBLINGS_MAX, Math.max(PoolMembers.member(node).getFaults(), common ? others.getMax() : 0));
        command.addChanges(Autoscaler.change(node, PoolPhase.POOL_PHASE_STOPPING)
                        .setFaults(before + 1)
                        .setFault(fault.toBuilder()
                                .setRetryMillis(now + (pool.pool().getBackoffMillis() << before))))
                .setError("node " + node.node().getName() + " " + fault.getReason());
        if (common && fault.getUnhealthy()) {
            command.setBackoff(true);
        }
    }
}
