package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the rules of the queue in situations that only one in thousands of random clusters has. */
class RareSituationsTest extends RackFixture {
    private void cordon(String node) {
        cluster.cluster.apply(
                Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode(node)));
    }

    private static Job.Builder onModel(String model, Job.Builder job) {
        group(job).getResourcesBuilder().getDevicesBuilder(0).setModel(model);
        return job;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGangOnCordonedNodesGrowsOnlyInItsRack(boolean newLeader) {
        racks("10");
        Job.Builder gang = elastic(1, gang(2));
        group(gang).getTopologyBuilder().setWithin("rack");
        assertThat(run(gang)).isEqualTo("a");
        cordon("a0");
        cluster = newLeader ? new TestCluster(cluster.cluster) : cluster;
        finish("b0");
        assertThat(where("gang")).isEqualTo("a");
        finish("a1");
        assertThat(where("gang")).isEqualTo("aa");
    }

    @Test
    void aGroupThatCannotGrowLeavesTheQuotaToTheNext() {
        cluster.nodes(1, "a", 4).nodes(3, "b", 4).tenant("t", tenant -> tenant.setMax(devices("gpu", 12)));
        Job.Builder gang = elastic(1, onModel("a", gang(3)));
        gang.getSpecBuilder().addGroups(group(elastic(1, onModel("b", gang(3)))).setName("h"));
        assertThat(run(gang)).isEqualTo("abb");
    }

    @ParameterizedTest
    @CsvSource({"a, 0, ab", "a, 1, ba", "b, 0, ba", "b, 1, ab"})
    void groupsFitInWhicheverOrderTheyAreListed(String model, int position, String expected) {
        cluster = new TestCluster(VirtualCluster.empty(), ClusterQueue.packingByBestFit());
        cluster.nodes(1, "a", 4).nodes(1, "b", 4);
        Job.Builder gang = gang(1);
        gang.getSpecBuilder().addGroups(position, group(onModel(model, gang(1))).setName("h"));
        assertThat(run(gang)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void aGangTakesNoMoreOfAModelThanItsMaximumAllows(String limited) {
        cluster.nodes(4, "a", 4).nodes(4, "b", 4).tenant("t", tenant -> tenant.setMax(devices(limited, 8)));
        assertThat(run(gang(6))).hasSize(6);
    }

    @Test
    void theGroupThatNamesAModelGetsWhatItsMaximumAllows() {
        cluster = new TestCluster(VirtualCluster.empty(), ClusterQueue.packingByBestFit());
        cluster.nodes(3, "a", 2).nodes(1, "a", 4).nodes(1, "b", 4);
        cluster.tenant("t", tenant -> tenant.setMax(devices("a", 4)));
        Job.Builder gang = job("t", "gang", 2, 2, 0);
        gang.getSpecBuilder().addGroups(group(onModel("a", gang(1))).setName("h"));
        assertThat(run(gang)).isEqualTo("bba");
    }

    @Test
    void theTasksOfAllGroupsGetQuotaBeforeAnySpare() {
        cluster.nodes(4, "a", 4).tenant("t", tenant -> tenant.setMax(devices("gpu", 12)));
        Job.Builder gang = gang(1);
        group(gang).setSpares(1);
        gang.getSpecBuilder().addGroups(group(elastic(1, gang(2))).setName("h"));
        assertThat(run(gang)).isEqualTo("aaa");
    }

    @Test
    void growthOnAnotherModelLeavesTheMinimumWithinItsGuarantee() {
        cluster.nodes(2, "a", 4).tenant("t", tenant -> tenant.setGuaranteed(devices("a", 8)));
        cluster.run(elastic(2, gang(3)));
        cluster.nodes(1, "b", 4).tenant("other", tenant -> tenant.setGuaranteed(devices("gpu", 4)));
        cluster.pass(MINUTE);
        assertThat(where("gang")).isEqualTo("aab");
        cluster.run(onModel("a", job("other", "rival", 1, 4, 0)));
        cluster.pass(MINUTE);
        assertThat(cluster.preemptions).isEmpty();
    }

    @Test
    void twoGangsWhoseMinimumBorrowsDoNotPreemptEachOther() {
        cluster.nodes(0, "a", 4);
        for (String name : List.of("one", "other")) {
            cluster.tenant(name, tenant -> tenant.setGuaranteed(devices("a", 4)));
            Job.Builder gang = job(name, name, 1, 4, 0);
            group(gang).setSpares(1);
            cluster.nodes(1, name, 4).run(gang);
        }
        cluster.nodes(1, "a", 4).pass(MINUTE);
        assertThat(cluster.runningNames()).hasSize(2);
        assertThat(cluster.preemptions).isEmpty();
    }

    @Test
    void aGangWhoseMinimumBorrowsIsNotToldToWaitForAMinimumRunTime() {
        cluster.minimumRunTime(15 * MINUTE);
        cluster.nodes(1, "a", 4).run(job("guest", "borrower", 1, 4, 0));
        cluster.nodes(1, "b", 4).tenant("t", tenant -> tenant.setGuaranteed(devices("a", 4)));
        assertThat(run(elastic(1, gang(2)))).isEqualTo("b");
        assertThat(cluster.queue.waits().growthObstacle(cluster.live("gang").getUid()))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anySpareCanLeaveInPlaceOfTheOneThatBorrows(int spare) {
        cluster.nodes(4, "a", 4);
        guarantee("t", 12);
        guarantee("other", 8);
        Job.Builder gang = gang(1);
        group(gang).setSpares(3);
        cluster.run(gang);
        String node = cluster.state()
                .sparesOf(cluster.live("gang").getUid())
                .get(spare)
                .getNode();
        Job.Builder first = job("other", "first", 1, 4, 0);
        group(first).addNodeSelector("name=" + node);
        cluster.run(first);
        cluster.run(job("other", "second", 1, 4, 0));
        cluster.pass(MINUTE);
        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("gang", "first");
        assertThat(cluster.gpus("t")).isEqualTo(12);
    }

    @Test
    void aJobGetsItsReservationAsSoonAsAServiceHasLeft() {
        cluster.nodes(2, "a", 4);
        Job.Builder service = job("t", "service", 1, 4, 0);
        service.getSpecBuilder().setType(JobType.JOB_TYPE_SERVICE);
        cluster.run(service);
        cluster.run(job("t", "batch", 1, 4, 0));
        cluster.run(gang(2));
        cluster.pass(5 * MINUTE + 1_000);
        assertThat(cluster.queue.reservations().all()).isEmpty();
        cluster.run(job("t", "small", 1, 4, 0));
        Envelope.Builder cancel = Envelope.newBuilder();
        cancel.getCancelJobBuilder().setTenant("t").setJob("service");
        cluster.cluster.apply(cancel);
        cluster.cluster.stop(cluster.live("service").getUid());
        cluster.settle();
        assertThat(cluster.runningNames()).containsExactly("batch");
    }

    @Test
    void theHeadReclaimsAlthoughQuotaIsReservedForAJobBehindIt() {
        cluster.nodes(1, "a", 4).nodes(1, "b", 4);
        cluster.tenant("t", tenant -> tenant.setGuaranteed(devices("gpu", 4)).setMax(devices("gpu", 4)));
        cluster.run(onModel("a", job("guest", "borrower", 1, 4, 0)));
        cluster.run(job("t", "first", 1, 4, 0));
        cluster.run(onModel("a", job("t", "head", 1, 4, HOUR)));
        cluster.run(onModel("b", job("t", "behind", 1, 1, 10 * HOUR)));
        cluster.pass(10 * MINUTE);
        finish("first");
        cluster.pass(MINUTE);
        assertThat(cluster.runningNames()).contains("head");
    }

    @Test
    void growthGoesOnAsSoonAsAWindowIsTooNearForTheJobThatWaits() {
        cluster.nodes(2, "a", 4);
        cluster.run(job("t", "short", 1, 4, HOUR));
        cluster.run(elastic(1, job("t", "gang", 2, 4, HOUR)));
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("maintenance")
                .addAllNodes(cluster.nodesOf("short"))
                .setStartMillis(TestCluster.START + 2 * HOUR + 12_000)
                .setDurationMillis(HOUR));
        cluster.run(job("t", "head", 2, 4, MINUTE));
        cluster.run(job("t", "waiting", 2, 4, 2 * HOUR));
        finish("short");
        cluster.pass(11_500);
        assertThat(where("gang")).isEqualTo("a");
        cluster.pass(2_000);
        assertThat(where("gang")).isEqualTo("aa");
    }

    @Test
    void aReservationEndsWhenAWindowIsTooNearForItsJob() {
        cluster.nodes(2, "a", 4);
        cluster.run(job("t", "endless", 1, 4, 0));
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("maintenance")
                .addAllNodes(cluster.nodesOf("endless"))
                .setStartMillis(TestCluster.START + 2 * HOUR)
                .setDurationMillis(HOUR));
        cluster.run(job("t", "head", 2, 4, HOUR));
        cluster.pass(10 * MINUTE);
        cluster.run(job("t", "small", 1, 4, 0));
        cluster.pass(HOUR);
        assertThat(cluster.startOf("small")).isEqualTo(HOUR + 1);
    }

    @Test
    void aReasonNamesNoNodeThatHasNoneOfTheDevices() {
        cluster.nodes(1, "a", 4).nodes(1, "login", 0);
        cluster.run(job("t", "running", 1, 4, HOUR));
        cluster.run(job("t", "head", 1, 4, HOUR));
        cluster.run(job("t", "behind", 1, 2, 10 * HOUR));
        cluster.pass(10 * MINUTE);
        assertThat(cluster.reason("behind")).contains("no further node is left").doesNotContain("login");
    }

    @Test
    void aGangThatFitsNoHardwareKeepsNoTurn() {
        racks("0");
        cluster.run(job("t", "long", 1, 4, 10 * HOUR));
        cluster.pass(1_000);
        cluster.run(sliced(gang(16), 16));
        cluster.pass(1_000);
        cluster.run(job("t", "short", 1, 4, HOUR));
        finish("a0");
        assertThat(cluster.runningNames()).contains("short").doesNotContain("long");
    }
}
