package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.EndCode;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Codes on their way from an agent and the leader's scheduler to Slurm's commands, through each of three servers. */
@Tag("slurm")
class ReasonCodesWireTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private InProcessSsctl ssctl(ClusterLayout layout, int server) {
        return new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", layout.endpoint(server).toString()));
    }

    @Test
    void everyServerShowsWhyJobsWaitAndHowTheyEnded() {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withLongLease();
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.startAgent("n1", "0", "1Gi");
            ConditionFactory soon = await().atMost(Duration.ofMinutes(3)).ignoreExceptions();
            soon.until(() -> api.readyNodes() == 1);
            InProcessSsctl first = ssctl(layout, 0);
            first.succeed("job run --name missing -- no-such-program");
            first.succeed("job run --name nowhere --chdir /no/such/directory -- true");
            first.succeed("job run --name huge --allow-future --cpu 64 -- true");

            for (int server = 0; server < layout.size(); server++) {
                InProcessSsctl ssctl = ssctl(layout, server);
                soon.untilAsserted(() -> assertThat(
                                ssctl.succeed("slurm squeue -h -o %j|%r").lines())
                        .containsExactly("huge|BadConstraints"));
                assertThat(ssctl.succeed("job get huge -o json")).containsPattern("\"code\" ?: ?\"INFEASIBLE\"");
                assertThat(ssctl.succeed("slurm sacct -nP -j missing,nowhere -o JobName,State,ExitCode,Reason")
                                .lines())
                        .containsExactlyInAnyOrder(
                                "missing|FAILED|127:0|NonZeroExitCode", "nowhere|FAILED|126:0|JobLaunchFailure");
            }
            assertThat(api.job("nowhere").getTasks(0).getEndCode()).isEqualTo(EndCode.END_CODE_LAUNCH_FAILED);
        }
    }
}
