package io.surestate.agent.imex;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.oci.CdiSpecs;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImexDaemonTest {
    @TempDir
    Path root;

    private List<String> variables(ImexDaemon daemon, DesiredTask.Builder task) {
        daemon.refresh();
        return new ImexStage(new ImexDevices(root), daemon::awaitsComputeDomain)
                .contribute(task.build()).getGroup().getEnvList().stream()
                        .map(variable -> variable.getName() + "=" + variable.getValue())
                        .toList();
    }

    @Test
    void besideTheDraDriverNcclUsesTheNetworkUntilADaemonRuns() throws IOException {
        ImexDaemon daemon = new ImexDaemon(root, new CdiSpecs(List.of(root)));
        DesiredTask.Builder task = DesiredTask.newBuilder();
        task.getAllocationBuilder().getClaimBuilder().addDevicesBuilder();
        assertThat(variables(daemon, task)).as("without the DRA driver").isEmpty();

        Files.writeString(
                root.resolve("dra.yaml"), "{kind: k8s.compute-domain.nvidia.com/device, devices: [{name: all}]}");
        assertThat(variables(daemon, task)).containsExactly("NCCL_MNNVL_ENABLE=0");
        assertThat(variables(daemon, DesiredTask.newBuilder()))
                .as("without a GPU")
                .isEmpty();
        DesiredTask.Builder decided = task.clone();
        decided.getGroupBuilder().addEnvBuilder().setName("NCCL_MNNVL_ENABLE").setValue("1");
        assertThat(variables(daemon, decided)).containsExactly("NCCL_MNNVL_ENABLE=1");

        Path process = Files.createDirectory(root.resolve("70"));
        Files.writeString(process.resolve("comm"), "nvidia-imex\n");
        Files.writeString(process.resolve("stat"), "70 (nvidia-imex) S" + " 1".repeat(49));
        assertThat(variables(daemon, task)).isEmpty();
    }
}
