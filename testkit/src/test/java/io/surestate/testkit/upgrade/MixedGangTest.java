package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gang on one agent of 0.1.0, which reserves no ports, and one current agent. */
@Tag("upgrades")
class MixedGangTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    @Test
    void releasedAgentUsesThePortReservedOnTheNodeOfRankZero() throws Exception {
        String released = Release.V0_1_0.classPath();
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        try (ProcessCluster cluster = ProcessCluster.start(layout)) {
            cluster.addAgentConfig("current", "masterPorts: 77-77");
            assertThat(ports(cluster, released)).containsExactly("77", "77");
        }
    }

    @Test
    void agentsAndServersAgreeBeforeTheLevelIsRaised() throws Exception {
        String released = Release.V0_1_0.classPath();
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        try (ProcessCluster cluster = ProcessCluster.start(layout, released)) {
            Digests.awaitEqual(layout);
            cluster.stopServer(2);
            cluster.useOwnClassPath("s3");
            cluster.restartServer(2);
            assertThat(Set.copyOf(ports(cluster, released))).hasSize(1);
            Digests.awaitEqual(layout);
        }
    }

    /** Rank 0 fits only on the current agent, and fills it. */
    private List<String> ports(ProcessCluster cluster, String released) throws IOException {
        cluster.useClassPath("released", released);
        cluster.startAgent("current", "0", "1Gi");
        cluster.startAgent("released", "1", "512Mi");
        Path ports = directory.resolve("ports");
        Job.Builder job = Api.shellJob("gang", 1, "echo $MASTER_PORT >>'" + ports + "'").toBuilder();
        job.getSpecBuilder()
                .addGroups(job.getSpec().getGroups(0).toBuilder()
                        .setName("zone")
                        .setDeviceSharing(DeviceSharing.DEVICE_SHARING_NONE));
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .setCpuMillicores(1_000)
                .setMemoryBytes(1L << 30);
        try (Api api = Api.of(cluster.layout())) {
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 2);
            api.submit(job.build());
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> Files.readAllLines(ports).size() == 2);
            assertThat(api.job("gang").getTasksList()).extracting(Task::getNode).containsExactly("current", "released");
        }
        return Files.readAllLines(ports);
    }
}
