package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A node whose NVLink fabric comes up late, and {@code ssctl node test} on it, with a stand-in driver. */
@Tag("agent")
class GpuNodeTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private void fabric(String state) throws IOException {
        Files.writeString(directory.resolve("gpus.new"), """
                <nvidia_smi_log><attached_gpus>1</attached_gpus><gpu id="00000000:01:00.0">
                <product_name>H100</product_name><uuid>GPU-0</uuid><fb_memory_usage><total>81559 MiB</total></fb_memory_usage>
                <fabric><state>%s</state><status>N/A</status></fabric></gpu></nvidia_smi_log>
                """.formatted(state));
        Files.move(directory.resolve("gpus.new"), directory.resolve("gpus.xml"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path tools() throws IOException {
        Path tools = Files.createDirectory(directory.resolve("tools"));
        UserShell.script(
                tools.resolve("nvidia-smi"),
                "case $1 in -q) cat " + directory + "/gpus.xml;; topo) printf '\\tGPU0\\nGPU0\\t X \\n';; esac");
        return tools;
    }

    @Test
    void aGpuJobWaitsForTheFabricAndNodeTestSaysWhy() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        UserShell shell = new UserShell(layout);
        fabric("In Progress");
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.startAgentWithTools("n1", tools());
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> api.node("n1").getUsage().getDevicesTotal() == 1);

            assertThat(shell.run("ssctl job run --name train --gpus 1 --cpu 100m --memory 16Mi -- true")
                            .exitCode())
                    .isZero();
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(api.job("train").getPendingReason())
                            .contains("nvlink-fabric on n1: registering: GPU 0 has the fabric state In Progress"));
            assertThat(shell.run("ssctl slurm squeue -h -o %r").output()).contains("Devices not ready");
            UserShell.Result early = shell.run("ssctl node test n1");
            assertThat(early.exitCode()).isOne();
            assertThat(early.output())
                    .containsPattern("n1 +devices +1 H100 +0 +FAILED")
                    .contains("start nvidia-fabricmanager", "0 of 1 node passed");

            fabric("Completed");
            assertThat(shell.run("ssctl job wait train").exitCode()).isZero();
            assertThat(shell.run(
                                    "ssctl node cordon n1 && ssctl node test 'n[1]' --include-cordoned --expect-devices gpu:h100:1")
                            .output())
                    .containsPattern("n1 +inventory +1 H100 .* ok")
                    .containsPattern("n1 +devices +1 H100 +1 +ok")
                    .containsPattern("n1 +driver library +libcuda.so.1 ");
        }
    }

    @Test
    void aGpuJobWaitsForAnRdmaPortThatWasActiveBeforeTheBoot() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1).withLongLease();
        UserShell shell = new UserShell(layout);
        fabric("Completed");
        Path sysfs = directory.resolve("sys");
        Path state = Files.createDirectories(sysfs.resolve("class/infiniband/mlx5_0/ports/1"))
                .resolve("state");
        Files.writeString(state, "4: ACTIVE\n");
        Files.createSymbolicLink(sysfs.resolve("devices"), Path.of("/sys/devices"));
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.addAgentConfig("n1", "sysfsRoot: " + sysfs);
            cluster.startAgentWithTools("n1", tools());
            await().atMost(LIMIT)
                    .until(() -> Files.exists(cluster.agentDirectory("n1").resolve("rdma-ports")));
            cluster.killAgent("n1");
            Files.writeString(state, "1: DOWN\n");
            cluster.restartAgent("n1");
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> api.node("n1").getNode().getStatus().getConditionsList().stream()
                            .anyMatch(condition -> condition.getName().equals("rdma")));

            assertThat(shell.run("ssctl job run --name train --gpus 1 --cpu 100m --memory 16Mi -- true")
                            .exitCode())
                    .isZero();
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(api.job("train").getPendingReason())
                            .contains("rdma on n1: port mlx5_0:1 is down"));
            Files.writeString(state, "4: ACTIVE\n");
            assertThat(shell.run("ssctl job wait train").exitCode()).isZero();
        }
    }

    @Test
    void aPlainNodePassesUnlessItLacksExpectedDevices() throws Exception {
        assumeTrue(!Files.exists(Path.of("/sys/class/infiniband")), "the result depends on this machine's adapters");
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        UserShell shell = new UserShell(layout);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.startAgentWithTools("n1", directory);
            await().atMost(LIMIT).ignoreExceptions().until(() -> api.node("n1").hasNode());

            UserShell.Result passed = shell.run("ssctl reservation create burn-in --nodes n1 --for ops --duration 1d"
                    + " && ssctl node test n1 n1 --tenant ops && ssctl reservation delete burn-in");
            assertThat(passed.output()).contains("1 of 1 node passed", "nothing to compare");
            assertThat(passed.exitCode()).isZero();

            assertThat(shell.run("ssctl node test n1 -o name").output()).doesNotContainPattern("(?m)^n1$");

            UserShell.Result noImage = shell.run("ssctl node test n1 --image /absent");
            assertThat(noImage.output()).contains("n1, job: The job failed:");
            assertThat(noImage.exitCode()).isOne();

            UserShell.Result lacking = shell.run("ssctl node test n1 --expect-devices gpu:8 -o json");
            assertThat(lacking.output()).contains("\"passed\" : false", "gpu:8 is expected", "EXPECTED");
            assertThat(lacking.exitCode()).isOne();
            assertThat(shell.run("ssctl node test n1 --expect-devices gpu:8 -o name")
                            .output())
                    .containsPattern("(?m)^n1$");
        }
    }
}
