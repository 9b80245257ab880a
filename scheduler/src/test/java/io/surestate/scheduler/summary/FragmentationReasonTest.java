package io.surestate.scheduler.summary;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.estimate.Explainer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One GPU is in use in each of two racks of four nodes. */
class FragmentationReasonTest {
    private final TestCluster cluster = Racks.of(4, "a", "b");

    @BeforeEach
    void fragmentRacks() {
        Racks.occupy(cluster, 1, "a0", "b0");
    }

    private JobExplanation explain(Job.Builder job) {
        cluster.run(job);
        Job live = cluster.live(job.getName());
        JobExplanation why = Explainer.explain(cluster.snapshot(job.getName()), live);
        assertThat(cluster.queue.waits().waitReason(live).getDetail()).isEqualTo(why.getDetail());
        return why;
    }

    private static Job.Builder slices(int tasks) {
        return Racks.gang(
                "gang",
                tasks,
                4,
                group -> group.getTopologyBuilder().setSliceTasks(4).setSliceLevel("rack"));
    }

    @Test
    void aSliceWaitsForADomainAndKeepsItsDevices() {
        JobExplanation why = explain(slices(4));

        assertThat(why.getDetail()).isEqualTo(WaitCode.WAIT_CODE_FRAGMENTATION);
        assertThat(why.getReason()).startsWith("fragmentation: enough is free, but not in the domains that it needs; ");
        assertThat(why.getBindingConstraint()).isEqualTo("topology");
        assertThat(why.getSuggestion()).isEqualTo("drop topology");
        assertThat(cluster.waitReason("gang")).isEqualTo("RESOURCES");
    }

    @Test
    void devicesCanAlsoBeScatteredOverNodes() {
        JobExplanation why = explain(job("t", "gang", 7, 4, HOUR));

        assertThat(why.getReason()).startsWith("fragmentation: enough is free, but not on the same nodes; ");
        assertThat(why.getBindingConstraint()).isEqualTo("devices");
    }

    @Test
    void aLackOfDevicesIsNone() {
        assertThat(explain(slices(8)).getDetail()).isEqualTo(WaitCode.WAIT_CODE_UNSPECIFIED);
    }

    @Test
    void aLackOfCoresIsNone() {
        cluster.run(
                Racks.gang("cores", 8, 0, group -> group.getResourcesBuilder().setCpuMillicores(4_000)));

        assertThat(explain(Racks.gang(
                                "gang",
                                1,
                                4,
                                group -> group.getResourcesBuilder().setCpuMillicores(4_000)))
                        .getDetail())
                .isEqualTo(WaitCode.WAIT_CODE_UNSPECIFIED);
    }

    @Test
    void aWaitForQuotaIsNone() {
        cluster.tenant("t", tenant -> tenant.setMax(TestCluster.devices("gpu", 16)));

        assertThat(explain(slices(4)).getDetail()).isEqualTo(WaitCode.WAIT_CODE_UNSPECIFIED);
    }

    @Test
    void blamesOnlyAReservationThatWouldBeEnough() {
        Racks.reserve(cluster, "a1", START);
        Racks.reserve(cluster, "b1", START);

        assertThat(explain(job("t", "large", 8, 4, HOUR)).getReason())
                .startsWith("group g: 4 of 8 tasks fit")
                .contains("; besides, it cannot use reservation of-a1");
        assertThat(explain(Racks.gang("small", 3, 4, group -> group.addNodeSelector("in=b")))
                        .getReason())
                .startsWith("it cannot use reservation of-b1");
    }
}
