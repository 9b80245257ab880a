package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobLogin;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UnixMembers;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import org.junit.jupiter.api.Test;

class OwnerCredentialsTest {
    private static ClusterState admitting(UnixMembers.Builder members) {
        return ClusterState.empty()
                .apply(ResourceKinds.TENANT.change(Tenant.newBuilder()
                        .setName("vision")
                        .setWeight(1)
                        .setMembers(members)
                        .build()));
    }

    private static Job parentOf(String account, ClusterState state) {
        Identity login = Identity.newBuilder()
                .setPrincipal(account)
                .setRole(Role.ROLE_MEMBER)
                .setMethod(AuthMethod.AUTH_METHOD_LOGIN)
                .build();
        return Job.newBuilder()
                .setTenant("vision")
                .setPrincipal(account)
                .setLogin(JobLogin.getDefaultInstance())
                .setCredential(OwnerCredentials.of(state, login, "vision"))
                .build();
    }

    @Test
    void aUnixLoginThatMayHaveLeftTheTenantSubmitsNoChildren() {
        ClusterState both =
                admitting(UnixMembers.newBuilder().addAccounts("alice").addGroups("lab"));
        ClusterState account =
                admitting(UnixMembers.newBuilder().addAccounts("alice").addGroups("other"));
        ClusterState group = admitting(UnixMembers.newBuilder().addGroups("lab"));
        Job byName = parentOf("alice", both);
        Job byGroup = parentOf("bob", both);

        OwnerCredentials.require(account, byName);
        OwnerCredentials.require(group, byGroup);
        assertThatThrownBy(() -> OwnerCredentials.require(group, byName)).hasMessageContaining("tenant vision");
        assertThatThrownBy(() -> OwnerCredentials.require(account, byGroup)).hasMessageContaining("tenant vision");
    }
}
