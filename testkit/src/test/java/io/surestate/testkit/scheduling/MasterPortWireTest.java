package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Job;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** As many gangs on a node as it has ports. */
@Tag("scheduling")
class MasterPortWireTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int GANGS = 64;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void portsStayDistinctOverLeaderChangesAndAnAgentRestart() throws IOException {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withLongLease();
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.addAgentConfig("n1", "masterPorts: 21000-21063");
            cluster.startAgent("n1", "0", "2Gi");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
            start(api, 0, GANGS / 2);
            cluster.killAgent("n1");
            for (int server = 0; server < layout.size(); server++) {
                cluster.killServer(server);
            }
            cluster.restartServer(1);
            cluster.restartServer(2);
            cluster.restartAgent("n1");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
            start(api, GANGS / 2, GANGS);
            assertThat(Files.readAllLines(directory.resolve("ports")))
                    .hasSize(GANGS)
                    .doesNotHaveDuplicates();
        }
    }

    private void start(Api api, int from, int to) {
        Path ports = directory.resolve("ports");
        for (int number = from; number < to; number++) {
            Job.Builder job =
                    Api.shellJob("p" + number, 1, "echo $MASTER_PORT >>'" + ports + "'; exec sleep infinity")
                            .toBuilder();
            job.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .getResourcesBuilder()
                    .setCpuMillicores(10)
                    .setMemoryBytes(16L << 20);
            api.submit(job.build());
        }
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> Files.readAllLines(ports).size() >= to);
    }
}
