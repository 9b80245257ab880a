package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitClassifierTest {
    private final TestCluster cluster = new TestCluster().nodes(2, "h", 4);

    private String submit(String name, int tasks, int gpus) {
        cluster.run(job("t", name, tasks, gpus, 3 * HOUR));
        return cluster.waitReason(name);
    }

    private void reserve(String name, String node) {
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName(name)
                .addNodes(node)
                .setStartMillis(START + HOUR)
                .setDurationMillis(HOUR));
    }

    private void cordon(String node) {
        cluster.cluster.apply(
                Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode(node)));
    }

    @Test
    void theFirstBlockedJobWaitsForResourcesAndTheNextForItsTurn() {
        cluster.run(job("t", "running", 1, 4, HOUR));
        cluster.submit(job("t", "head", 2, 4, 10 * MINUTE));
        assertThat(cluster.waitReason("head")).isEqualTo("QUEUED");

        assertThat(submit("long", 1, 4)).isEqualTo("PRIORITY");
        assertThat(cluster.waitReason("head")).isEqualTo("RESOURCES");
    }

    @Test
    void aQuotaNamesItsResource() {
        cluster.tenant("t", tenant -> tenant.setMax(TestCluster.devices("gpu", 4)));
        cluster.run(job("t", "running", 1, 4, 0));

        assertThat(submit("over", 1, 1)).isEqualTo("QUOTA gpu");
    }

    @Test
    void aJobThatNoHardwareCouldRunIsInfeasible() {
        assertThat(submit("wide", 3, 4)).isEqualTo("INFEASIBLE");
    }

    @Test
    void onlyTheReservationThatBlocksIsNamed() {
        cluster.nodes(1, "small", 1);
        reserve("a-harmless", "small-0");
        reserve("firmware", "h-0");

        assertThat(submit("gang", 2, 4)).isEqualTo("RESERVATION firmware");
    }

    @Test
    void aReservationOfBusyNodesIsNotBlamed() {
        cluster.run(job("t", "running", 2, 4, 0));
        reserve("firmware", "h-0");

        assertThat(submit("waits", 1, 4)).isEqualTo("RESOURCES");
    }

    @ParameterizedTest
    @CsvSource({"h-0, small-0, NODES_UNAVAILABLE", "small-0, h-0, DEVICES_UNAVAILABLE"})
    void onlyTheHardwareThatTheJobNeedsIsBlamed(String cordoned, String unready, String expected) {
        cluster.nodes(1, "small", 1);
        cordon(cordoned);
        cluster.conditions(unready, "imex");

        assertThat(submit("gang", 2, 4)).isEqualTo(expected);
    }

    @Test
    void aQuarantineIsBlamedOnlyByJobsThatNeedTheDevice() {
        cluster.run(job("t", "running", 1, 4, 0));
        assertThat(submit("gang", 2, 4)).isEqualTo("RESOURCES");
        cluster.health(
                cluster.nodesOf("running").contains("h-0") ? "h-1" : "h-0", DeviceHealth.DEVICE_HEALTH_UNHEALTHY);

        assertThat(submit("single", 1, 4)).isEqualTo("RESOURCES");
        assertThat(cluster.waitReason("gang")).isEqualTo("DEVICES_UNAVAILABLE");
    }
}
