package io.surestate.testkit.node;

import static io.surestate.testkit.node.SimulatedRacks.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.JobPhase;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs a real agent whose one GPU has as much memory in use as a file says, which its tasks write. */
@Tag("agent")
class CleanGpuTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void aGpuWhoseMemoryATaskHasLeftTakenGetsNoOtherUntilItIsFree() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1).withLongLease();
        Path used = Files.writeString(directory.resolve("used"), "0");
        Path tools = Files.createDirectory(directory.resolve("tools"));
        UserShell.script(tools.resolve("nvidia-smi"), """
                case $1 in
                  -q) echo "<nvidia_smi_log><attached_gpus>1</attached_gpus><gpu id='00000000:01:00.0'>
                    <product_name>GB200</product_name><uuid>GPU-0</uuid><fb_memory_usage><total>189471 MiB</total>
                    <used>$(tail -n 1 %s) MiB</used></fb_memory_usage></gpu></nvidia_smi_log>" ;;
                  topo) printf '\\tGPU0\\nGPU0\\t X \\n' ;;
                esac
                """.formatted(used));
        UserShell shell = new UserShell(layout);
        try (ProcessCluster cluster = ProcessCluster.withEmbeddedServers(layout);
                Api api = Api.of(layout)) {
            cluster.startAgentWithTools("n1", tools);
            await().atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .until(() -> api.node("n1").getUsage().getDevicesTotal() == 1);

            for (String round : new String[] {"a", "b"}) {
                submit(api, "leaks-" + round, "echo 180000 >> " + used);
                submit(api, "next-" + round, "[ $(tail -n 1 " + used + ") = 0 ]");
                awaitSuccess(api, "leaks-" + round);
                assertThat(shell.run("ssctl get node n1").output())
                        .contains("180000 MiB of its memory were still taken after job "
                                + api.job("leaks-" + round).getJob().getUid());
                if (round.equals("b")) {
                    long epoch = api.node("n1").getNode().getStatus().getEpoch();
                    cluster.killAgent("n1");
                    cluster.restartAgent("n1");
                    eventually(() -> assertThat(
                                    api.node("n1").getNode().getStatus().getEpoch())
                            .isGreaterThan(epoch));
                    assertThat(api.node("n1").getNode().getStatus().getQuarantinedList())
                            .hasSize(1);
                }
                eventually(() ->
                        assertThat(api.job("next-" + round).getPendingReason()).contains("180000 MiB"));

                Files.writeString(used, "0\n");
                awaitSuccess(api, "next-" + round);
            }
        }
    }

    private static void submit(Api api, String name, String command) {
        var job = SimulatedRacks.job(name, 1, 1);
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(1);
        job.getSpecBuilder().getGroupsBuilder(0).setCommand(2, command);
        api.submit(job.build());
    }

    private static void awaitSuccess(Api api, String name) {
        eventually(() ->
                assertThat(api.job(name).getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED));
    }
}
