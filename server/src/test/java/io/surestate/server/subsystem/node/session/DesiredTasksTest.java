package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.GangNode;
import io.surestate.server.fixture.BatchCluster;
import org.junit.jupiter.api.Test;

class DesiredTasksTest {
    private final BatchCluster cluster = new BatchCluster().gpuNode("n1", 4, "A100");

    @Test
    void theGraceIsTheJobsOwnOrTheDefaultOfItsKind() {
        cluster.submit("plain", spec -> {});
        cluster.submit(
                "sbatch",
                spec -> spec.addAnnotationsBuilder().setKey("slurm/job-name").setValue("x"));
        cluster.submit("own", spec -> spec.setStopGraceMillis(2_000));

        assertThat(DesiredTasks.of(new GangRanks(cluster.server.state()), "n1", StartData.NONE)
                        .getTasksList())
                .extracting(DesiredTask::getGraceMillis, DesiredTask::getGraceExplicit)
                .containsExactly(tuple(5_000L, false), tuple(30_000L, false), tuple(2_000L, true));
    }

    @Test
    void aGangWithAllDevicesKnowsTheGpusOfEachNode() {
        cluster.gpuNode("n2", 2, "H100");
        String uid = cluster.submit(
                        "a",
                        spec -> spec.getGroupsBuilder(0)
                                .setCount(2)
                                .setExclusive(true)
                                .setAllDevices(true))
                .getUid();

        assertThat(new GangRanks(cluster.server.state())
                        .of(cluster.server.state().job(uid).orElseThrow())
                        .gang()
                        .getNodesList())
                .extracting(GangNode::getName, GangNode::getGpus)
                .containsExactlyInAnyOrder(tuple("n1", 4), tuple("n2", 2));
    }
}
