package io.surestate.server.subsystem.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import java.util.List;
import org.junit.jupiter.api.Test;

class LevelSupportTest {
    private static Server server(String id, int newest) {
        return Server.newBuilder()
                .setId(id)
                .setVersion("1.2.3")
                .setRole(ServerRole.SERVER_ROLE_FOLLOWER)
                .setNewestFeatureLevel(newest)
                .build();
    }

    @Test
    void allServersMustSupportTheLevel() {
        assertThat(LevelSupport.refusal(2, List.of(server("s1", 2), server("s2", 3))))
                .isEmpty();
        assertThat(LevelSupport.refusal(2, List.of(server("s1", 2), server("s2", 1))))
                .hasValueSatisfying(refused -> assertThat(refused.getMessage())
                        .contains("s2 1.2.3 supports 1")
                        .doesNotContain("s1"));
    }

    @Test
    void allServersMustAnswer() {
        Server gone = server("s3", 0).toBuilder()
                .setRole(ServerRole.SERVER_ROLE_UNREACHABLE)
                .build();
        assertThat(LevelSupport.refusal(2, List.of(server("s1", 2), gone)))
                .hasValueSatisfying(refused -> assertThat(refused.getMessage()).contains("s3 does not answer"));
    }
}
