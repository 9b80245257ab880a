package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.log.v1.ReconcileJobs;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.Conservation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A gang with checkpoints loses nodes in full racks. No time passes unless a test says so. */
class MovedSlicesTest extends RackFixture {

    private List<String> start(String free, Job.Builder job) {
        racks(free);
        job.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(TestCluster.MINUTE);
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(9);
        cluster.run(job);
        return cluster.nodesOf("gang");
    }

    private void lose(String... nodes) {
        Stream.of(nodes).forEach(node -> cluster.cluster.fence(node, "dead"));
        cluster.cluster.stop(cluster.live("gang").getUid());
    }

    private String afterLosing(String... nodes) {
        lose(nodes);
        cluster.settle();
        assertThat(Conservation.problems(cluster.state())).isEmpty();
        return where("gang");
    }

    @Test
    void aSliceMovesAheadOfTheQueueAtTheFullQuotaAndUnderANewLeader() {
        cluster.tenant("t", tenant -> tenant.setMax(TestCluster.devices("gpu", 64)));
        List<String> nodes = start("888", sliced(gang(16), 8));
        lose("a3");
        cluster.submit(sliced(TestCluster.job("u", "rival", 8, 4, 0), 8));
        cluster = new TestCluster(VirtualCluster.of(cluster.state()));
        assertThat(afterLosing()).isEqualTo("ccccccccbbbbbbbb");
        assertThat(cluster.nodesOf("gang").subList(8, 16)).isEqualTo(nodes.subList(8, 16));
    }

    @Test
    void onlyTheSliceWhoseRackIsFullMoves() {
        List<String> nodes = start("450", sliced(gang(8), 4));
        finish("c0", "c1", "c2", "c3");
        assertThat(where("gang")).isEqualTo("aaaabbbb");
        assertThat(afterLosing(nodes.get(0), nodes.get(7))).isEqualTo("ccccbbbb");
        assertThat(cluster.nodesOf("gang").subList(4, 7)).isEqualTo(nodes.subList(4, 7));
    }

    @Test
    void nothingIsGivenUpUntilTheGangWouldBeComplete() {
        start("8887", sliced(gang(16), 8));
        assertThat(afterLosing("a0", "b0")).isEmpty();
        assertThat(cluster.state().nominatedFor(cluster.live("gang").getUid())).hasSize(14);
        finish("d7");
        assertThat(where("gang")).isEqualTo("ccccccccdddddddd");
    }

    @Test
    void aSliceDoesNotMoveIntoAReservation() {
        start("888", sliced(gang(16), 8));
        cluster.reserve(
                AdvanceReservation.newBuilder().setName("r").addNodes("c0").setDurationMillis(TestCluster.HOUR));
        assertThat(afterLosing("a0")).isEmpty();
    }

    @Test
    void aSliceGetsItsSparesInItsNewRack() {
        Job.Builder job = sliced(gang(14), 7);
        group(job).setSpares(1);
        List<String> nodes = start("888", job);
        assertThat(afterLosing(nodes.get(0), nodes.get(1))).isEqualTo("cccccccbbbbbbb");
        assertThat(letters(cluster.state().sparesOf(cluster.live("gang").getUid()).stream()
                        .map(Allocation::getNode)
                        .sorted()))
                .isEqualTo("bc");
    }

    @Test
    void aGangThatRequiresOneRackMovesWhole() {
        Job.Builder job = gang(8);
        job.getSpecBuilder().getTopologyBuilder().setWithin("rack");
        start("88", job);
        assertThat(afterLosing("a5")).isEqualTo("bbbbbbbb");
    }

    @Test
    void aGroupThatRequiresOneRackMovesWithoutTheOtherGroup() {
        Job.Builder job = gang(8);
        group(job).getTopologyBuilder().setPack("rack").setRequired(true);
        job.getSpecBuilder().addGroups(group(job).clone().setName("h"));
        List<String> nodes = start("8848", job);
        assertThat(afterLosing(nodes.get(0))).startsWith("dddddddd");
        assertThat(cluster.nodesOf("gang").subList(8, 16)).isEqualTo(nodes.subList(8, 16));
    }

    @Test
    void anElasticGangAtItsMinimumKeepsItsWholeSlices() {
        Job.Builder job = sliced(gang(24), 8);
        group(job).setMinCount(16).setTargetCount(16);
        List<String> nodes = start("888", job);
        cluster.submit(sliced(TestCluster.job("u", "rival", 8, 4, 0), 8));
        assertThat(afterLosing("a3")).isEqualTo("ccccccccbbbbbbbb");
        assertThat(cluster.nodesOf("gang").subList(8, 16)).isEqualTo(nodes.subList(8, 16));
    }

    @ParameterizedTest
    @CsvSource({"888, b3, aaaaaaaacccccccc, 0", "888, a3, bbbbbbbbcccccccc, 1", "887, a3, aaaaaaabbbbbbbb, 0"})
    void aRunningElasticGangRestartsOnlyToMoveItsFirstSlice(String free, String lost, String racks, int moves) {
        breakSlice(free, elastic(), lost);

        assertThat(afterLosing()).isEqualTo(racks);
        assertThat(cluster.live("gang").getStatus().getMoves()).isEqualTo(moves);
    }

    private static Job.Builder elastic() {
        Job.Builder job = sliced(gang(16), 8);
        group(job).setMinCount(8);
        return job;
    }

    private void breakSlice(String free, Job.Builder job, String... lost) {
        int tasks = start(free, job).size();
        assertThat(afterLosing(lost)).hasSize(tasks - lost.length);
        cluster.pass(JobLimits.BROKEN_SLICE_WAIT_MILLIS);
        endWait();
    }

    private void endWait() {
        cluster.cluster.apply(Envelope.newBuilder()
                .setReconcileJobs(ReconcileJobs.newBuilder()
                        .addJobs(JobReconciliation.newBuilder()
                                .setJobUid(cluster.live("gang").getUid()))));
    }

    @Test
    void theRestOfASliceStaysUntilTheSliceFitsElsewhereAlsoAtTheFullQuotaAndUnderANewLeader() {
        breakSlice("887", elastic(), "b3");
        cluster.tenant("t", tenant -> tenant.setMax(TestCluster.devices("gpu", 64)));
        assertThat(afterLosing()).isEqualTo("aaaaaaaabbbbbbb");
        cluster = new TestCluster(VirtualCluster.of(cluster.state()));

        finish("c7");

        assertThat(where("gang")).isEqualTo("aaaaaaaacccccccc");
        assertThat(cluster.live("gang").getStatus().getMoves()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"7, aaaaaaaa, bbbbbbb", "8, aaaaaaaabbbbbbb, ''"})
    void theRestOfASliceLeavesForAJobThatCanStartOnItsNodes(int nodes, String gang, String rival) {
        breakSlice("88", elastic(), "b3");
        assertThat(afterLosing()).hasSize(15);

        assertThat(run(TestCluster.job("u", "rival", nodes, 4, 0))).isEqualTo(rival);

        assertThat(where("gang")).isEqualTo(gang);
    }

    @Test
    void aSliceThatItsSpareCannotCompleteLeavesForAJob() {
        Job.Builder job = sliced(gang(12), 6);
        group(job).setMinCount(6).setSpares(1);
        List<String> nodes = start("77", job);
        lose(nodes.get(7), nodes.get(8));
        cluster.pass(JobLimits.BROKEN_SLICE_WAIT_MILLIS);
        endWait();
        assertThat(afterLosing()).hasSize(11);

        cluster.run(TestCluster.job("u", "rival", 5, 4, 0));

        assertThat(cluster.runningNames()).contains("rival");
        assertThat(cluster.nodesOf("gang")).isEqualTo(nodes.subList(0, 6));
    }
}
