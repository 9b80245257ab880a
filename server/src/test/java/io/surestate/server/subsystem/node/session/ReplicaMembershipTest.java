package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AccessPolicy;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobLogin;
import io.surestate.api.v1.ReplicaOf;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UnixMembers;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import org.junit.jupiter.api.Test;

class ReplicaMembershipTest {
    private final ClusterState state = ClusterState.empty()
            .apply(ResourceKinds.TENANT.change(Tenant.newBuilder()
                    .setName("vision")
                    .setWeight(1)
                    .setMembers(UnixMembers.newBuilder().addGroups("vision").addAccounts("bob"))
                    .build()))
            .apply(ResourceKinds.ACCESS.change(AccessPolicy.newBuilder()
                    .setName("cluster")
                    .setOperators(UnixMembers.newBuilder().addGroups("staff"))
                    .build()));
    private final Job.Builder job = Job.newBuilder()
            .setTenant("vision")
            .setPrincipal("alice")
            .setLogin(JobLogin.getDefaultInstance())
            .setReplicaOf(ReplicaOf.getDefaultInstance());

    private DesiredTask task(Job.Builder of) {
        return ReplicaMembership.forStart(state, of.build(), DesiredTask.getDefaultInstance());
    }

    @Test
    void onlyTheReplicaOfALoginThatIsNotNamedNeedsAGroup() {
        assertThat(task(job).getRequiredMembers().getGroupsList()).containsExactly("vision", "staff");
        assertThat(task(job.clone().setPrincipal("bob")).hasRequiredMembers()).isFalse();
        assertThat(task(job.clone().clearLogin()).hasRequiredMembers()).isFalse();
        assertThat(task(job.clone().clearReplicaOf()).hasRequiredMembers()).isFalse();
    }
}
