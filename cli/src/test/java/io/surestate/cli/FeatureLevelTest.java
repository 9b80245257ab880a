package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ListServersResponse;
import io.surestate.api.v1.RaiseFeatureLevelRequest;
import io.surestate.api.v1.RaiseFeatureLevelResponse;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private CommandRun run(String... args) {
        return CommandRun.of(cluster, args);
    }

    private static Server.Builder server(String id, ServerRole role) {
        return Server.newBuilder().setId(id).setRole(role);
    }

    @Test
    void showsTheLevelAndWhatEachServerSupports() {
        cluster.replies.put(
                ListServersRequest.class,
                ListServersResponse.newBuilder()
                        .setFeatureLevel(13)
                        .addServers(server("s2", ServerRole.SERVER_ROLE_FOLLOWER)
                                .setVersion("0.8.0")
                                .setNewestFeatureLevel(13))
                        .addServers(server("s1", ServerRole.SERVER_ROLE_LEADER)
                                .setVersion("0.9.0")
                                .setNewestFeatureLevel(14))
                        .addServers(server("s3", ServerRole.SERVER_ROLE_UNREACHABLE))
                        .build());
        assertThat(run("cluster", "level").out())
                .startsWith("Feature level: 13\n")
                .containsSubsequence("s1", "0.9.0", "14", "s2", "0.8.0", "13", "s3", "unreachable");
        assertThat(run("cluster", "level", "-o", "json").out())
                .contains("\"featureLevel\" : 13", "\"newestFeatureLevel\" : 14");
    }

    @Test
    void theStatusWarnsOfALevelThatIsNotServedAndAsksForNothingElse() {
        cluster.alsoInStatus = GetStatusResponse.newBuilder()
                .setMeta(ClusterMeta.newBuilder().setFeatureLevel(9))
                .setRegions(2)
                .build();

        CommandRun status = run("status");
        assertThat(status.code()).as(status.err()).isZero();
        assertThat(status.out()).contains("at feature level 9, upgraded servers answer no client");
    }

    @Test
    void raisesTheLevel() {
        cluster.replies.put(
                RaiseFeatureLevelRequest.class,
                RaiseFeatureLevelResponse.newBuilder()
                        .setMeta(ClusterMeta.newBuilder().setFeatureLevel(2))
                        .build());
        assertThat(run("cluster", "level", "--raise").out()).isEqualTo("feature level: 2\n");
    }

    @Test
    void saysWhichServerDoesNotSupportIt() {
        cluster.replies.put(
                RaiseFeatureLevelRequest.class,
                FakeCluster.refusal(ErrorCode.ERROR_CODE_ILLEGAL_STATE, "level: 2, but s2 does not answer"));
        CommandRun refused = run("cluster", "level", "--raise");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("s2 does not answer");
    }
}
