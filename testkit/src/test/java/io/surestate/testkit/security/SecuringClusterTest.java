package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Turns on TLS and authentication in a running cluster, in the order of docs/operate/tls.md. */
@Tag("security")
class SecuringClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void tasksKeepRunning(@TempDir Path directory) {
        ClusterLayout plain = ClusterLayout.of(directory, 1);
        String token = Tokens.generate();
        ClusterLayout secured = plain.secured(AuthConfig.withBootstrapToken(token));
        String server = plain.endpoint(0).toString();
        InProcessSsctl before = new InProcessSsctl(directory, Map.of("SSCTL_SERVER", server));
        InProcessSsctl after = new InProcessSsctl(
                directory,
                Map.of("SSCTL_SERVER", server, "SSCTL_CA", secured.pki().ca().toString(), "SSCTL_TOKEN", token));
        try (ProcessCluster cluster = ProcessCluster.start(plain);
                Api api = Api.of(plain)) {
            cluster.startAgent("n1", "0", "256Mi");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
            api.submit(Api.shellJob("old", 1, "echo pid $$; exec sleep 1000"));
            String output = await().atMost(PATIENCE)
                    .until(() -> before.run("job logs old").out(), text -> text.contains("pid "));
            before.succeed("cluster freeze --for 30m");

            cluster.stopServer(0);
            cluster.startServer(secured.config(0));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.log("n1")).content().contains("requires TLS"));
            cluster.stopAgent("n1");
            cluster.addAgentConfig("n1", secured.agentTls("n1"));
            cluster.restartAgent("n1");

            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(after.succeed("job logs old")).isEqualTo(output));
            after.succeed("cluster unfreeze");
            assertThat(after.succeed("job list")).containsPattern("old .*RUNNING");
            assertThat(before.run("job list").err()).contains("requires TLS");
        }
    }
}
