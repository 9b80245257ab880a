package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real server and agent, whose {@code nvidia-smi} is a script with one GPU of 100 to 250 W. */
@Tag("agent")
class PowerCapWireTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String SMI = """
            #!/bin/sh
            cd "${0%/*}"
            case $1 in
            --query-gpu=*) echo "GPU-0, 100.00, $(cat watts).00";;
            -i) echo $4 > next; mv next watts;;
            topo) printf '\\tGPU0\\nGPU0\\t X \\n';;
            -q) echo '<nvidia_smi_log><attached_gpus>1</attached_gpus><gpu id="00000000:01:00.0">
              <product_name>V100</product_name><uuid>GPU-0</uuid>
              <fb_memory_usage><total>16384 MiB</total></fb_memory_usage></gpu></nvidia_smi_log>';;
            esac
            """;

    @TempDir
    Path directory;

    @Test
    void aCutReachesTheGpuOfARunningTaskWhoseLimitReturnsAfterIt() throws IOException {
        Path tools = Files.createDirectory(directory.resolve("tools"));
        Path watts = Files.writeString(tools.resolve("watts"), "250\n");
        assertThat(Files.writeString(tools.resolve("nvidia-smi"), SMI).toFile().setExecutable(true))
                .isTrue();
        // Without the RAPL limits of this machine.
        Files.writeString(
                Files.createDirectories(directory.resolve("sys/devices/system/cpu"))
                        .resolve("online"),
                "0\n");
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        try (ProcessCluster cluster = ProcessCluster.start(layout)) {
            cluster.addAgentConfig("n", "sysfsRoot: " + directory.resolve("sys") + "\npower: {base: 150W}");
            cluster.startAgentWithTools("n", tools);
            InProcessSsctl ssctl = new InProcessSsctl(
                    directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(ssctl.run("node get n -o yaml").out()).contains("maxPower"));
            assertThat(ssctl.run("apply -f -", "budget: {name: rack, limit: 400W}")
                            .exitCode())
                    .isZero();
            ssctl.succeed("job run --name train --gpus 1 --memory 64Mi --power-min 100W -- sleep infinity");
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(ssctl.succeed("job get train")).containsPattern("RUNNING +n "));
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(ssctl.succeed("get budget rack")).contains("charged=400W"));

            assertThat(ssctl.run("apply -f -", "budget: {name: rack, limit: 320W}")
                            .exitCode())
                    .isZero();
            await().atMost(PATIENCE)
                    .until(() -> !ssctl.succeed("get budget rack").contains("excess"));
            assertThat(watts).content().isEqualTo("167\n");

            ssctl.succeed("job cancel train");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(watts).content().isEqualTo("250\n"));
        }
    }
}
