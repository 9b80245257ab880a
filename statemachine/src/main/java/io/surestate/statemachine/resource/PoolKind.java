package io.surestate.statemachine.resource;

import io.surestate.api.JobGates;
import io.surestate.api.NodePools;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.pool.PoolMembership;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Node pools. No put or delete may make the cluster forget a node that a provider has started. */
public final class PoolKind extends ResourceKind<NodePool> {
    PoolKind() {
        super(KindCase.POOL, NodePool.class, NodePool.parser(), NodePool::getName, PoolLimits.POOLS_MAX);
    }

    /** The server's pool subsystem checks the provider. */
    @Override
    public NodePool admit(NodePool pool) {
        return PoolAdmission.admit(pool);
    }

    @Override
    public int levelOf(NodePool pool) {
        return NodePools.hasExtendedTemplate(pool) ? FeatureLevels.BOOT_FAULTS : level();
    }

    @Override
    public Optional<NodePool> visible(ClusterState state, NodePool pool, String tenant) {
        return Optional.of(
                pool.toBuilder().setStatus(PoolMembers.status(state, pool)).build());
    }

    @Override
    protected NodePool merge(StateTransaction txn, Caller caller, Optional<NodePool> before, NodePool admitted) {
        return before.filter(NodePool::hasStatus)
                .map(old -> admitted.toBuilder().setStatus(old.getStatus()).build())
                .orElse(admitted);
    }

    @Override
    protected NodePool put(StateTransaction txn, NodePool pool) {
        Optional<NodePool> before = Optional.ofNullable(in(txn.state()).get(pool.getName()));
        NodePool stored = super.put(txn, pool);
        PoolMembership.follow(txn, before, stored);
        return stored;
    }

    /** The members of a pool that still has nodes on stay, and {@link #checkDelete} finds them. */
    @Override
    protected void delete(StateTransaction txn, NodePool pool) {
        super.delete(txn, pool);
        if (powered(txn.state(), pool).findAny().isEmpty()) {
            PoolMembership.dissolve(txn, pool);
        }
    }

    @Override
    protected Optional<Outcome> checkDelete(ClusterState after, NodePool pool) {
        return powered(after, pool)
                .findFirst()
                .map(entry -> notOff(pool, entry))
                .or(() -> DependentJobs.deletionProblem(after, job -> names(job, pool.getName()))
                        .map(problem -> rejected(ErrorCode.ERROR_CODE_ILLEGAL_STATE, pool.getName(), problem)));
    }

    @Override
    public Optional<String> deletionWarning(ClusterState after, String name) {
        return DependentJobs.warning(
                after,
                "pool " + name,
                job -> names(job, name),
                "what runs goes on, but a task that names no other pool cannot start until this one is created again");
    }

    /** A job in a peer region names the pools of that region. */
    private static boolean names(Job job, String pool) {
        return !JobGates.isRemote(job)
                && job.getSpec().getGroupsList().stream()
                        .anyMatch(group -> group.getPoolsList().contains(pool));
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<NodePool> changed) {
        int nodes = txn.state().counts().nodes();
        if (nodes > NodeLimits.NODES_MAX) {
            return Optional.of(rejected(
                    ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                    changed.get(0).getName(),
                    "the cluster would have " + nodes + " nodes (expected: at most " + NodeLimits.NODES_MAX + ")"));
        }
        return changed.stream()
                .flatMap(pool -> overlap(txn.state(), pool).or(() -> abandoned(before, pool)).stream())
                .findFirst();
    }

    private Optional<Outcome> overlap(ClusterState state, NodePool pool) {
        return in(state).values().stream()
                .filter(other -> !other.getName().equals(pool.getName()))
                .flatMap(other -> sharedNode(pool, other)
                        .map(node -> rejected(
                                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                                pool.getName(),
                                "shares node " + node + " with pool " + other.getName()
                                        + " (expected: each node in one pool)"))
                        .stream())
                .findFirst();
    }

    private static Optional<String> sharedNode(NodePool one, NodePool other) {
        if (one.getNodePrefix().isEmpty() && other.getNodePrefix().isEmpty()) {
            return other.getNodesList().stream()
                    .filter(new TreeSet<>(one.getNodesList())::contains)
                    .findFirst();
        }
        if (one.getNodePrefix().equals(other.getNodePrefix())) {
            return NodePools.names(one.toBuilder().setMaximum(1).build()).stream()
                    .findFirst();
        }
        return Stream.concat(
                        one.getNodesList().stream().filter(name -> NodePools.covers(other, name)),
                        other.getNodesList().stream().filter(name -> NodePools.covers(one, name)))
                .findFirst();
    }

    /** Removing the provider, or the name of a node that is on, is how an operator takes nodes over. */
    private Optional<Outcome> abandoned(ClusterState before, NodePool pool) {
        NodePool old = in(before).get(pool.getName());
        if (old == null || !NodePools.isElastic(pool)) {
            return Optional.empty();
        }
        return powered(before, old)
                .filter(entry -> !old.getProvider().equals(pool.getProvider())
                        || (!NodePools.covers(pool, entry.node().getName())
                                && (old.getNodesCount() == 0 || PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_ON)))
                .findFirst()
                .map(entry -> notOff(pool, entry));
    }

    private static Stream<NodeEntry> powered(ClusterState state, NodePool pool) {
        return PoolMembers.of(state, pool).stream()
                .filter(entry -> NodePools.isElastic(pool) && PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_OFF);
    }

    private Outcome notOff(NodePool pool, NodeEntry entry) {
        return rejected(
                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                pool.getName(),
                "node " + entry.node().getName() + " is not off (expected: first set maximum to 0 and wait, or remove"
                        + " the provider to leave the nodes as they are)");
    }
}
