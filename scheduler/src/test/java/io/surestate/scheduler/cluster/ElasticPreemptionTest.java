package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An elastic gang fills all racks, and must make room. */
class ElasticPreemptionTest extends RackFixture {

    private void start(String free, Job.Builder job, int minimum) {
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        racks(free);
        group(job).setMinCount(minimum);
        cluster.run(job);
        cluster.pass(TestCluster.HOUR);
    }

    private void preempt(Job.Builder urgent) {
        urgent.getSpecBuilder().setPriority(1);
        cluster.run(urgent);
        cluster.pass(TestCluster.MINUTE);
        assertThat(cluster.runningNames()).contains("urgent");
    }

    private static Job.Builder urgent(int tasks, int gpus) {
        return TestCluster.job("t", "urgent", tasks, gpus, 0);
    }

    private int stops() {
        return cluster.live("gang").getStatus().getPreemptions();
    }

    @ParameterizedTest
    @CsvSource({"0, 1, aaaaaaaabbb", "2, 1, aaaaaaaabb", "2, 3, aaaaaaaa"})
    void itGivesWholeSlicesFromTheRackWhereItHasLeast(int slice, int nodes, String left) {
        start("84", slice == 0 ? gang(12) : sliced(gang(12), slice), 2);
        preempt(urgent(nodes, 3));
        assertThat(where("gang")).isEqualTo(left);
        assertThat(stops()).isZero();
        assertThat(cluster.preemptions).containsExactly(List.of("urgent", "gang"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void itGivesOnlyTheNodeThatIsNeededWhicheverLaterRankRunsThere(int rank) {
        start("8", gang(8), 6);
        Job.Builder urgent = urgent(1, 1);
        group(urgent).addNodeSelector("name=" + cluster.nodesOf("gang").get(rank));
        preempt(urgent);
        assertThat(cluster.nodesOf("gang")).hasSize(7);
        assertThat(stops()).isZero();
    }

    @Test
    void itStopsWholeBelowItsMinimum() {
        start("8", gang(8), 6);
        preempt(urgent(3, 4));
        assertThat(stops()).isOne();
        assertThat(cluster.gpus("t")).isEqualTo(12);
    }

    @Test
    void aGangOfManyTasksLosesNoMoreThanAreNeeded() {
        start("8888", TestCluster.job("t", "gang", 128, 1, 0), 2);
        Job.Builder urgent = urgent(30, 1);
        group(urgent).getTopologyBuilder().setSpread("node");
        cluster.observer =
                plan -> assertThat(plan.getGangs(0).getEvictionsCount()).isEqualTo(30);
        preempt(urgent);
        assertThat(cluster.nodesOf("gang")).hasSize(98);
    }

    @ParameterizedTest
    @CsvSource({"4, 12, 0", "16, 0, 1"})
    void aReservationTakesOnlyTheSlicesOnItsNodes(int minimum, int left, int stops) {
        start("88", sliced(gang(20), 4), minimum);
        cluster.reserve(
                AdvanceReservation.newBuilder().setName("r").addNodes("b1").setDurationMillis(TestCluster.HOUR));
        cluster.pass(TestCluster.MINUTE);
        assertThat(cluster.nodesOf("gang")).hasSize(left).doesNotContain("b1");
        assertThat(stops()).isEqualTo(stops);
    }

    private void reserve(String node) {
        cluster.reserve(
                AdvanceReservation.newBuilder().setName("r").addNodes(node).setDurationMillis(TestCluster.HOUR));
        cluster.pass(TestCluster.MINUTE);
    }

    @ParameterizedTest
    @CsvSource({"job, 0, 0", "replica, 0, 0", "reservation, 0, 0", "job, 2, 1", "reservation, 2, 1"})
    void itStopsWholeIfItsFirstTaskMustGo(String rival, int slice, int rank) {
        start("8", slice == 0 ? gang(8) : sliced(gang(8), slice), 2);
        String node = cluster.nodesOf("gang").get(rank);
        Job.Builder urgent = urgent(1, 1);
        group(urgent).addNodeSelector("name=" + node);
        if (rival.equals("replica")) {
            urgent.getReplicaOfBuilder().setService("chat");
        }

        if (rival.equals("reservation")) {
            reserve(node);
        } else {
            preempt(urgent);
        }

        assertThat(stops()).isOne();
        assertThat(cluster.nodesOf("gang")).isNotEmpty().doesNotContain(node);
    }

    @Test
    void itStopsWholeIfTheTaskThatHasBecomeItsFirstMustGo() {
        start("8", gang(8), 2);
        List<String> nodes = cluster.nodesOf("gang");
        cluster.cluster.fence(nodes.get(0), "dead");

        reserve(nodes.get(1));

        assertThat(stops()).isOne();
    }
}
