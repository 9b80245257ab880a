package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.StatusReport;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionCheckTest {
    private final BatchCluster cluster = new BatchCluster(FeatureLevels.OLDEST_SERVED).node("n", 4);

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.7.0"})
    void anOutdatedAgentKeepsItsLeaseAndItsTasksAndGetsNewOnesOnceItIsUpgraded(String version) {
        cluster.submit("runs", spec -> {});
        cluster.node("n", 4, version).submit("waits", spec -> {});
        cluster.advanceSeconds(60);

        NodeStatus status = cluster.server.node("n").getStatus();
        assertThat(status.getState()).isEqualTo(NodeState.NODE_STATE_READY);
        assertThat(status.getCordon().getReason()).contains("agent-version", version, "upgrade the agent");
        assertThat(cluster.running()).containsExactly("runs");

        cluster.node("n", 4, "0.8.0").advanceSeconds(1);
        assertThat(cluster.running()).containsExactly("runs", "waits");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.8.0", "0.10.1", "1.2.0", "development"})
    void otherAgentsGetTasks(String version) {
        cluster.node("n", 4, version).submit("job", spec -> {});

        assertThat(cluster.running()).containsExactly("job");
    }

    @Test
    void aTaskThatIsPlacedThereAllTheSameIsNotStarted() {
        cluster.startingNoTasks().submit("job", spec -> {});
        cluster.node("n", 4, "0.7.0");

        assertThat(DesiredTasks.of(new GangRanks(cluster.server.state()), "n", StartData.NONE)
                        .getTasksList())
                .singleElement()
                .matches(task -> !task.hasGroup() && !task.getStop());
    }

    @Test
    void passingChecksOfItsOwnNeitherOpenTheNodeNorAllowARepair() {
        StatusReport passing = StatusReport.newBuilder()
                .setHealth(HealthReport.newBuilder().setChecked(true).setRepairsMax(3))
                .build();
        HealthReport health = VersionCheck.addTo(
                        passing, Hello.newBuilder().setAgentVersion("0.7.0").build())
                .getHealth();

        assertThat(health.getFailedChecksList())
                .extracting(HookFailure::getName)
                .containsExactly("agent-version");
        assertThat(health.getRepairsMax()).isZero();
    }
}
