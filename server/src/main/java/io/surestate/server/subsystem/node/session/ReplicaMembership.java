package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UnixMembers;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;

/** Tells an agent which groups let the owner of a service start another replica. Pure. */
final class ReplicaMembership {
    private ReplicaMembership() {}

    /** Operators submit in any tenant. An account that the tenant or the operators name needs no group. */
    static DesiredTask forStart(ClusterState state, Job job, DesiredTask task) {
        if (!job.hasReplicaOf() || !job.hasLogin()) {
            return task;
        }
        UnixMembers members =
                ResourceKinds.TENANT
                        .in(state)
                        .getOrDefault(job.getTenant(), Tenant.getDefaultInstance())
                        .getMembers()
                        .toBuilder()
                        .mergeFrom(ResourceKinds.ACCESS.of(state).getOperators())
                        .build();
        return members.getAccountsList().contains(job.getPrincipal())
                ? task
                : task.toBuilder()
                        .setRequiredMembers(members.toBuilder().clearAccounts())
                        .build();
    }
}
