package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ListServersResponse;
import io.surestate.api.v1.RaiseFeatureLevelRequest;
import io.surestate.api.v1.RaiseFeatureLevelResponse;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
                        .setFeatureLevel(1)
                        .addServers(
                                server("s2", ServerRole.SERVER_ROLE_FOLLOWER).setVersion("0.1.0"))
                        .addServers(server("s1", ServerRole.SERVER_ROLE_LEADER)
                                .setVersion("0.2.0")
                                .setNewestFeatureLevel(2))
                        .addServers(server("s3", ServerRole.SERVER_ROLE_UNREACHABLE))
                        .build());
        assertThat(run("cluster", "level").out())
                .startsWith("Feature level: 1\n")
                .containsSubsequence("s1", "0.2.0", "2", "s2", "0.1.0", "1", "s3", "unreachable");
        assertThat(run("cluster", "level", "-o", "json").out())
                .contains("\"featureLevel\" : 1", "\"newestFeatureLevel\" : 2");
    }

    @Test
    void aJobWithAPoolIsNotSentToServersThatWouldIgnoreIt() {
        assertThat(run("job", "run", "--pool", "gpu", "--", "true").err()).contains("pools", "feature level 8");
        assertThat(cluster.submitted).isEmpty();
    }

    @Test
    void aPolicyWithLaunchRulesIsNotSentToServersThatWouldIgnoreThem(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve("snp.yaml"), "attestation: {name: snp, requireAliasCheck: true}");
        assertThat(run("apply", "-f", file.toString()).err()).contains("older servers ignore", "feature level 9");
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
