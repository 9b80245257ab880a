package io.surestate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ledger binds no task to a node on which it could not use its accelerators. */
class DeviceConditionsTest {
    private final TestCluster cluster = TestCluster.empty();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(int level) {
        Envelope.Builder init = Commands.init().toBuilder();
        init.getInitClusterBuilder().setFeatureLevel(level);
        cluster.run(init.build());
        List.of("n1", "n2", "n3").forEach(node -> cluster.run(Commands.register(Plans.accelerated(node, 1))));
    }

    private void condition(String node, String name) {
        long sequence =
                cluster.state().node(node).orElseThrow().node().getStatus().getReportSequence() + 1;
        Envelope.Builder report = Commands.report(node, cluster.epoch(node), sequence, List.of()).toBuilder();
        report.getReportTasksBuilder()
                .getReportBuilder()
                .getConditionsBuilder()
                .addConditionsBuilder()
                .setName(name);
        assertThat(cluster.run(report.build()).hasAccepted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "9, imex, '', 1",
        "9, cdi, /image, 1",
        "9, cdi, '', 0",
        "9, ascend-driver, /image, 0",
        "9, nvlink, '', 0",
        "10, rdma, '', 1",
        "9, rdma, '', 0",
        "10, rdma-rate, '', 0",
        "8, imex, '', 0"
    })
    void aPlanConflictsWithAConditionThatBlocksItsTask(int level, String name, String image, int conflicts) {
        start(level);
        JobSpec.Builder spec = Commands.accelerated(1, 1, "").toBuilder();
        spec.getGroupsBuilder(0).setImage(image);
        String uid = cluster.submit("train", spec.build()).getUid();
        Envelope plan = Commands.plan(Placer.place(cluster.state(), uid));
        condition("n1", name);

        assertThat(cluster.run(plan).getPlan().getConflictsList())
                .hasSize(conflicts)
                .allMatch(conflict -> conflict.getMessage().contains(name));
    }

    @ParameterizedTest
    @CsvSource({"9, n3", "8, n2"})
    void aLostTaskPassesOverASpareWhoseDevicesAreNotReady(int level, String next) {
        start(level);
        JobSpec.Builder spec = Commands.checkpointed(1).toBuilder();
        spec.getGroupsBuilder(0)
                .setSpares(2)
                .setResources(Commands.accelerated(1, 1, "").getGroups(0).getResources());
        String uid = cluster.start("train", spec.build()).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        condition("n2", "nvidia-uvm");
        cluster.loseNode("n1");

        assertThat(cluster.task(uid, 0).getNode()).isEqualTo(next);
    }

    @Test
    void aNominationIsWithdrawnWhenItsDevicesAreNoLongerReady() {
        start(FeatureLevels.NEWEST);
        JobSpec.Builder spec = Commands.checkpointed(2).toBuilder();
        spec.getGroupsBuilder(0)
                .setSpares(1)
                .setResources(Commands.accelerated(1, 1, "").getGroups(0).getResources());
        String uid = cluster.start("train", spec.build()).getUid();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        cluster.loseNode("n1");
        assertThat(cluster.state().nominatedFor(uid)).hasSize(2);

        condition("n3", "imex");
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_CANCELLED);

        assertThat(cluster.job(uid).getStatus().getRestart().getMissingTasks()).isEqualTo(1);
        assertThat(cluster.state().nominatedFor(uid))
                .extracting(Allocation::getNode)
                .containsExactly("n2");
    }
}
