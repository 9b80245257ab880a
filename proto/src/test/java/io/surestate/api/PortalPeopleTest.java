package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClassUsers;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PortalPeopleTest {
    private static final ClassAccess ANN = new ClassAccess("portal:hub:ann", List.of("t"));

    private static ClassUsers users(String name) {
        return ClassUsers.newBuilder().addUsers(name).build();
    }

    @Test
    void theNameOfAPersonClosesAClassAndOpensNone() {
        assertThat(ANN.isOpen(JobClass.newBuilder().setAllow(users("ann")).build()))
                .isFalse();
        assertThat(ANN.isOpen(JobClass.newBuilder().setAllow(users("hub")).build()))
                .isTrue();
        assertThat(ANN.isOpen(JobClass.newBuilder().setDeny(users("ann")).build()))
                .isFalse();
        assertThat(ANN.isOpen(JobClass.newBuilder().setDeny(users("hub")).build()))
                .isFalse();
        assertThat(ANN.isOpen(JobClass.newBuilder().setDeny(users("bob")).build()))
                .isTrue();
    }

    @Test
    void hooksSeeTheAccountThatTheAgentChooses() {
        Job job = Job.newBuilder().setPrincipal("portal:hub:ann").build();

        assertThat(new NodeAccounts(Map.of("ann", "a1", "hub", "web"), Map.of(), "").of(job))
                .containsExactly("web");
        assertThat(new NodeAccounts(Map.of("ann", "a1", "portal:hub:*", "*"), Map.of(), "").of(job))
                .containsExactly("ann");
    }
}
