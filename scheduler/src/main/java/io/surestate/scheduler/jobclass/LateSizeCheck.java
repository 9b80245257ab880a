package io.surestate.scheduler.jobclass;

import io.surestate.api.JobClasses;
import io.surestate.api.JobGates;
import io.surestate.api.NodePools;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Completes the admission of a job that takes whole nodes of a pool without a template. How much such a job gets is known only after
 * the pool's first boot, and if that is more than its classes allow, it could never start. Not thread-safe.
 */
public final class LateSizeCheck {
    private final ClusterState state;
    private @Nullable List<NodeSpec> unknownMembers;

    public LateSizeCheck(ClusterState state) {
        this.state = state;
    }

    /** Returns whether the job has a class, and may get whole nodes of a pool whose hardware is not known yet. */
    public boolean awaitsHardware(Job job) {
        return !JobClasses.of(job.getSpec()).isEmpty()
                && ClassCheck.inEachPartition(state, job)
                        .flatMap(one -> one.getSpec().getGroupsList().stream())
                        .filter(TaskGroup::getExclusive)
                        .anyMatch(this::mayGetUnknownNodes);
    }

    /** Returns the limit that the job exceeds, unless another of its partitions or another region could still run it. */
    public Optional<String> refusal(Job job) {
        return ClassCheck.firstExcess(state, job)
                .filter(first -> !JobGates.isRouted(job)
                        && ClassCheck.inEachPartition(state, job)
                                .allMatch(one ->
                                        ClassCheck.firstExcess(state, one).isPresent()));
    }

    private boolean mayGetUnknownNodes(TaskGroup group) {
        return !PoolMembers.pools(state).keySet().containsAll(group.getPoolsList())
                || unknownMembers().stream()
                        .anyMatch(node -> JobClasses.admits(group, node) && NodePools.admits(group, node.getPool()));
    }

    private List<NodeSpec> unknownMembers() {
        if (unknownMembers == null) {
            unknownMembers = PoolMembers.elastic(state).stream()
                    .flatMap(pool -> PoolMembers.of(state, pool).stream())
                    .map(entry -> entry.node().getSpec())
                    .filter(node -> !NodePools.hasHardware(node))
                    .toList();
        }
        return unknownMembers;
    }
}
