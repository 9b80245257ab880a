package io.surestate.server.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.AccessPolicy;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobLogin;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UnixMembers;
import io.surestate.api.v1.User;
import io.surestate.server.api.FormerMembers;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.tls.LoginToken;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoginIdentitiesTest {
    private static final Identity LOGIN_HOST = host(Role.ROLE_LOGIN, "login:l1");
    private static final Identity NODE = host(Role.ROLE_AGENT, "node:n1");

    private final LoginIdentities identities = new LoginIdentities();
    private ClusterState state = ClusterState.empty();

    LoginIdentitiesTest() {
        List.of("audio", "speech", "vision")
                .forEach(name -> members(name, UnixMembers.newBuilder().addGroups(name)));
        state = state.apply(ResourceKinds.ACCESS.change(AccessPolicy.newBuilder()
                .setName("cluster")
                .setOperators(UnixMembers.newBuilder().addGroups("staff"))
                .build()));
        node(NodeState.NODE_STATE_READY);
    }

    private static Identity host(Role role, String principal) {
        return Identity.newBuilder().setRole(role).setPrincipal(principal).build();
    }

    private void members(String tenant, UnixMembers.Builder members) {
        state = state.apply(ResourceKinds.TENANT.change(Tenant.newBuilder()
                .setName(tenant)
                .setWeight(1)
                .setMembers(members)
                .build()));
    }

    private void node(NodeState condition) {
        state = state.apply(new Change.NodePut(Node.newBuilder()
                .setName("n1")
                .setStatus(NodeStatus.newBuilder().setState(condition))
                .build()));
    }

    private void run(Job.Builder job) {
        state = state.apply(new Change.JobPut(job.setUid("1-0")
                        .setName("j")
                        .setTenant("vision")
                        .setPrincipal("alice")
                        .build()))
                .apply(new Change.AllocationPut(Allocation.newBuilder()
                        .setId("2-0")
                        .setState(AllocationState.ALLOCATION_STATE_BOUND)
                        .setTenant("vision")
                        .setNode("n1")
                        .setTask(TaskRef.newBuilder().setJobUid("1-0"))
                        .build()));
    }

    private Identity identify(Identity host, String account, String... groups) {
        return identities.of(
                state,
                new LoginToken(
                        account, Stream.of(groups).map(LoginToken::digest).toList(), Instant.EPOCH, null),
                host);
    }

    @Test
    void theDefaultTenantIsTheUsersThenOneThatNamesTheAccountThenThatOfThePrimaryGroup() {
        assertThat(identify(LOGIN_HOST, "alice", "users", "vision", "speech").getTenantsList())
                .containsExactly("speech", "vision");
        assertThat(identify(LOGIN_HOST, "alice", "vision", "speech").getTenantsList())
                .containsExactly("vision", "speech");

        members("zoo", UnixMembers.newBuilder().addAccounts("alice"));
        assertThat(identify(LOGIN_HOST, "alice", "vision", "speech").getTenant())
                .isEqualTo("zoo");

        state = state.apply(ResourceKinds.USER.change(
                User.newBuilder().setName("alice").setDefaultTenant("speech").build()));
        assertThat(identify(LOGIN_HOST, "alice", "vision", "speech").getTenant())
                .isEqualTo("speech");
        assertThat(identify(LOGIN_HOST, "alice", "vision").getTenantsList()).containsExactly("zoo", "vision");
    }

    @Test
    void theMappingAloneGrantsAccess() {
        assertThat(identify(LOGIN_HOST, "alice", "vision").getRole()).isEqualTo(Role.ROLE_MEMBER);
        assertThat(identify(LOGIN_HOST, "olga", "staff").getRole()).isEqualTo(Role.ROLE_OPERATOR);

        members("vision", UnixMembers.newBuilder());
        assertThat(identify(LOGIN_HOST, "alice", "vision").getTenant()).isEqualTo(FormerMembers.NO_TENANT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "admin", "leader", "anonymous", "node:n1", "oidc:alice", ""})
    void noHostVouchesForAReservedName(String account) {
        assertThatThrownBy(() -> identify(LOGIN_HOST, account, "vision")).hasMessageContaining("other than root");
    }

    @ParameterizedTest
    @EnumSource(
            value = Role.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"ROLE_LOGIN", "ROLE_AGENT", "UNRECOGNIZED"})
    void noOtherCertificateVouches(Role role) {
        assertThatThrownBy(() -> identify(host(role, "x"), "alice", "vision")).hasMessageContaining("signed by x");
    }

    @Test
    void aNodeVouchesOnlyForTheOwnersOfItsTasksAndAddsNothingToWhatTheyHad() {
        assertThatThrownBy(() -> identify(NODE, "alice", "vision")).hasMessageContaining("no task on node:n1");
        run(Job.newBuilder().setLogin(JobLogin.newBuilder().addTenants("vision").addTenants("speech")));

        Identity alice = identify(NODE, "alice", "audio", "speech", "vision", "staff");
        assertThat(alice.getTenantsList()).containsExactly("speech", "vision");
        assertThat(alice.getRole()).isEqualTo(Role.ROLE_MEMBER);
        assertThat(identify(NODE, "alice", "vision").getTenantsList()).containsExactly("vision");
        assertThatThrownBy(() -> identify(NODE, "bob", "vision")).hasMessageContaining("no task");
        assertThatThrownBy(() -> identify(host(Role.ROLE_AGENT, "node:n2"), "alice", "vision"))
                .hasMessageContaining("no task");

        node(NodeState.NODE_STATE_LOST);
        assertThatThrownBy(() -> identify(NODE, "alice", "vision")).hasMessageContaining("no task");
    }

    @Test
    void theJobOfATokenGivesANodeNoLogin() {
        run(Job.newBuilder());

        assertThatThrownBy(() -> identify(NODE, "alice", "vision")).hasMessageContaining("no task");
    }
}
