package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.Task;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("safety")
class EnforcedLimitsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static void startAgent(ProcessCluster cluster, String name, String cgroups) {
        cluster.addAgentConfig(
                name,
                "drivers: {%s, accounts: {admin: %s}, isolateJobs: false}"
                        .formatted(cgroups, System.getProperty("user.name")));
        cluster.startAgent(name, "0", "1Gi");
    }

    @Test
    void aJobOfASecuredClusterAvoidsANodeThatCannotEnforceItsLimits(@TempDir Path directory) {
        ClusterLayout layout = ClusterLayout.of(directory, 1)
                .withDefaultTiming()
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        try (ProcessCluster cluster = ProcessCluster.withEmbeddedServers(layout);
                Api api = Api.of(layout)) {
            api.submit(Api.shellJob("job", 1, "true"));
            // No cgroup can be made below a file.
            startAgent(cluster, "unable", "controlGroups: AUTO, controlGroupParent: cgroup.procs/below");

            await().atMost(PATIENCE)
                    .until(() -> api.job("job").getPendingReason().contains("cannot enforce limits"));
            assertThat(api.node("unable").getNode().getStatus().getConditionsList())
                    .filteredOn(condition -> condition.getName().equals("cgroups"))
                    .map(NodeCondition::getReason)
                    .singleElement()
                    .asString()
                    .contains("root, and writable cgroups", "drivers.controlGroups: OFF");

            startAgent(cluster, "willing", "controlGroups: 'OFF'");

            await().atMost(PATIENCE)
                    .until(() -> api.job("job").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
            assertThat(api.job("job").getJob().getStatus().getAttempt()).isEqualTo(1);
            assertThat(api.job("job").getTasksList()).map(Task::getNode).containsExactly("willing");
        }
    }
}
