package io.surestate.statemachine.cluster;

import static io.surestate.statemachine.fixture.Plans.hold;
import static io.surestate.statemachine.fixture.Plans.named;
import static io.surestate.statemachine.fixture.Plans.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Settings;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FenceNode;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.node.Leases;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** To the state machine an outage, a restore and a wrong clock look alike: the wall clock moves, cluster time does not. */
class TimestampsTest {
    private static final long DAY = 86_400_000;

    private final TestCluster cluster = TestCluster.with("n1");

    @AfterEach
    void close() {
        cluster.close();
    }

    private long outage(int level, long millis) {
        cluster.run(Commands.raiseLevel(level));
        cluster.setWall(cluster.timeMillis() + millis);
        return cluster.timeMillis() + millis;
    }

    private NodeStatus status(String node) {
        return cluster.state().node(node).orElseThrow().node().getStatus();
    }

    /** Makes jobs, tasks, allocations, holds and nodes record their times. */
    private List<Long> timestamps() {
        String uid = cluster.start("a", Commands.checkpointed(1)).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        Job running = cluster.job(uid);
        Allocation allocation = cluster.state()
                .allocation("n1", cluster.task(uid, 0).getAllocationId())
                .orElseThrow();
        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);
        Task task = cluster.engine()
                .view()
                .history()
                .tasks(uid, TaskRef.getDefaultInstance(), 1)
                .get(0);
        Hold held = cluster.run(hold(30_000, named("h", on(cluster, "n1", Plans.core(0, 1)))))
                .getPlan()
                .getHold();
        Hold ended = cluster.run(Plans.releaseHold(held.getId())).getHold();
        Hello.Builder hello = Plans.accelerated("n2", 1);
        hello.getSpecBuilder().getDevicesBuilder(0).setHealth(DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
        hello.getConditionsBuilder().addConditionsBuilder().setName("disk");
        cluster.run(Commands.register(hello));
        cluster.run(Commands.cordon("n2", ""));
        cluster.run(Commands.suspect("n2", cluster.epoch("n2")));
        cluster.run(Envelope.newBuilder()
                .setFenceNode(FenceNode.newBuilder().setNode("n2"))
                .build());
        NodeStatus node = status("n2");
        return List.of(
                running.getCreatedMillis(),
                running.getStatus().getStartedMillis(),
                running.getStatus().getRunStartedMillis(),
                cluster.finished(uid).getStatus().getFinishedMillis(),
                task.getStartedMillis(),
                task.getFinishedMillis(),
                allocation.getCreatedMillis(),
                ended.getCreatedMillis(),
                ended.getEndedMillis(),
                node.getRegisteredMillis(),
                node.getSuspectedMillis(),
                node.getFencedMillis(),
                node.getCordon().getSinceMillis(),
                node.getQuarantined(0).getSinceMillis(),
                node.getConditions(0).getSinceMillis());
    }

    @Test
    void timestampsAreRightAfterAnOutage() {
        long now = outage(3, DAY);
        assertThat(timestamps()).containsOnly(now);
    }

    @Test
    void belowLevelThreeTheyStayInClusterTime() {
        outage(2, DAY);
        assertThat(timestamps()).containsOnly(cluster.timeMillis());
        assertThat(cluster.state().meta().getWallOffsetMillis()).isZero();
    }

    @Test
    void aWrongClockIsForgottenOnceItIsCorrected() {
        outage(3, 9_000 * DAY);
        cluster.run(Commands.tick());
        long now = outage(3, DAY);
        assertThat(timestamps()).containsOnly(now);
    }

    @ParameterizedTest
    @ValueSource(longs = {-500_000, DAY})
    void theWallClockDoesNotMoveTheEndOfALease(long offsetAtSuspicion) {
        outage(3, offsetAtSuspicion);
        cluster.run(Commands.suspect("n1", cluster.epoch("n1")));
        Settings settings = cluster.state().meta().getSettings();
        outage(3, 2 * DAY);
        cluster.advance(settings.getLeaseMillis() + settings.getLeaseMarginMillis() - 1);
        assertThat(cluster.run(Commands.lose("n1", cluster.epoch("n1"))).hasRejected())
                .isTrue();
        cluster.advance(1);
        assertThat(cluster.run(Commands.lose("n1", cluster.epoch("n1"))).hasAccepted())
                .isTrue();
    }

    @Test
    void holdsExpireAndAreForgottenInClusterTime() {
        outage(3, DAY);
        cluster.run(hold(30_000, named("h", on(cluster, "n1", Plans.core(0, 1)))));
        outage(3, 2 * DAY);
        cluster.run(Commands.tick());
        assertThat(cluster.state().holdTable().active()).isEqualTo(1);
        cluster.advance(30_000);
        cluster.run(Commands.tick());
        assertThat(cluster.state().holdTable().earliestHoldMillis())
                .hasValue(cluster.timeMillis() + LedgerLimits.HOLD_REMEMBERED_MILLIS);
    }

    @Test
    void aRestoreGivesANodeThatWasSuspectedAWholeLease() {
        long now = outage(3, DAY);
        cluster.run(Commands.suspect("n1", cluster.epoch("n1")));
        long due = Leases.lossDueMillis(cluster.state().meta(), status("n1"));

        ClusterState restored = cluster.state().apply(new Restore("c2", "h2", 1_000).changes(cluster.state()));

        NodeStatus node = restored.node("n1").orElseThrow().node().getStatus();
        assertThat(Leases.lossDueMillis(restored.meta(), node)).isEqualTo(due);
        assertThat(node.getSuspectedMillis()).isEqualTo(now);
    }
}
