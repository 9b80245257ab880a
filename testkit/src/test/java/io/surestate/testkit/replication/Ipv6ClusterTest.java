package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.v1.JobPhase;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three servers, an agent and clients that use IPv6 addresses only. */
@Tag("replication")
@Tag("smoke")
class Ipv6ClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void runsJobsSubmittedToEachServerAfterItsRestart() throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null, "no IPv6 loopback");
        ClusterLayout layout = layout();
        try (JvmCluster servers = JvmCluster.start(layout);
                ProcessCluster agents = ProcessCluster.of(layout);
                Api api = Api.of(layout)) {
            agents.startAgent("n1", "0", "1Gi");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
            for (int server = 0; server < layout.size(); server++) {
                servers.restart(server);
                runJob(layout, server);
                URI metrics = URI.create("http://" + layout.http().get(server) + "/metrics");
                try (InputStream body =
                        metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
                    assertThat(body.readAllBytes()).isNotEmpty();
                }
            }
        }
    }

    private ClusterLayout layout() {
        ClusterLayout base = ClusterLayout.of(directory, 3, "[::1]");
        List<String> http = base.http().stream()
                .map(address -> address.replace("127.0.0.1", "[::1]"))
                .toList();
        return new ClusterLayout(
                directory, base.servers(), http, base.timing(), base.snapshotEveryEntries(), base.logSegment());
    }

    private static void runJob(ClusterLayout layout, int server) {
        String name = "job-" + server;
        try (Api api = new Api(List.of(layout.endpoint(server)))) {
            api.submit(Api.shellJob(name, 1, "true"));
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> api.job(name).getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
        }
    }
}
