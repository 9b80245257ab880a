package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.StandInGpus;
import io.surestate.testkit.cluster.UserShell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A gang of two on a node with three GPUs. */
@Tag("agent")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeviceSharingTest {
    private static final String RUN = "ssctl job run --follow --count 2 --gpus 1 --memory 16Mi ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private ProcessCluster cluster;
    private Api api;
    private UserShell shell;

    @BeforeAll
    void start() throws IOException {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        shell = new UserShell(layout);
        cluster = ProcessCluster.start(layout);
        cluster.startAgentWithPlugin("n1", StandInGpus.plugin(directory, 3));
        api = Api.of(layout);
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> api.node("n1").getUsage().getDevicesFree() == 3);
    }

    @AfterAll
    void end() {
        api.close();
        cluster.close();
    }

    private List<String> variables(String options) throws Exception {
        return shell.run(
                        RUN + options
                                + " -- sh -c 'echo result: $SLURM_LOCALID $LOCAL_RANK $JAX_LOCAL_DEVICE_IDS $CUDA_VISIBLE_DEVICES'")
                .results();
    }

    @Test
    void deviceZeroIsTheTasksOwnByDefault() throws Exception {
        assertThat(variables("")).containsExactlyInAnyOrder("0 0 0 GPU-0", "1 0 0 GPU-1");
    }

    @Test
    void allListsTheDevicesOfTheGangInRankOrder() throws Exception {
        assertThat(variables("--device-sharing all"))
                .containsExactlyInAnyOrder("0 0 0 GPU-0,GPU-1", "1 1 1 GPU-0,GPU-1");
    }

    @ParameterizedTest
    @CsvSource({"'',2", "--device-sharing all,2", "--device-sharing none,1", "--min-count 1,1", "--gpu-share 600m,1"})
    void opensOnlyOwnAndSharedDeviceFiles(String options, String files) throws Exception {
        String script = "test -e ../cgroup || echo unconfined; echo result: $(head -qc1 "
                + String.join(" ", StandInGpus.FILES) + " | wc -c)";
        UserShell.Result result = shell.run(RUN + options + " -- sh -c '" + script + "'");
        assumeTrue(!result.output().contains("unconfined"), "the agent cannot create cgroups here");
        assertThat(result.results()).containsOnly(files);
    }

    @Test
    void failureOfAPeerCountsAsFailureAndFreesAllDevices() throws Exception {
        assertThat(shell.run(RUN + "--name fails -- sh -c '[ $RANK = 1 ] && exit 3; exec tail -f /dev/null'")
                        .output())
                .contains("main/1 failed: exit code 3");
        assertThat(api.job("fails").getJob().getStatus().getNodeLosses()).isZero();
        assertThat(api.node("n1").getUsage().getDevicesFree()).isEqualTo(3);
    }

    @Test
    void refusesSharingInElasticGroupsAndUnknownModes() throws Exception {
        assertThat(shell.run(RUN + "--min-count 1 --device-sharing all -- true").output())
                .contains("NONE in an elastic or independent group");
        assertThat(shell.run(RUN + "--gpu-share 600m --device-sharing all -- true")
                        .output())
                .contains("NONE with fractions");
        assertThat(shell.run(RUN + "--device-sharing some -- true").output()).contains("none, peer or all");
    }
}
